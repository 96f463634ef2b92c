package dev.skein.replication.jraft.rpc;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The voters of one group that suspect its leader, and the successor that follows from their reports. Each voter
 * computes the successor for itself; with the same reports, all get the same one. Owned by the links' timer.
 */
final class Witnesses {
    /** Reports are repeated with each tick, so one that is older has been withdrawn. */
    static final long VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private record Report(long term, LogId last, long receivedNanos) {}

    private final Map<PeerId, Report> reports = new HashMap<>();

    /** @param last the last entry of the witness's log */
    void add(PeerId witness, long term, LogId last, long nowNanos) {
        reports.values().removeIf(report -> nowNanos - report.receivedNanos > VALID_NANOS);
        reports.put(witness, new Report(term, last, nowNanos));
    }

    /**
     * The first voter that could win an election, provided that a majority has reported and would vote for it.
     *
     * @param voters all of them, in the order of preference
     * @param absent whether no report is to be expected from a voter
     */
    Optional<PeerId> successor(List<PeerId> voters, long term, Predicate<PeerId> absent, long nowNanos) {
        Map<PeerId, LogId> logs = new HashMap<>();
        reports.forEach((witness, report) -> {
            if (report.term == term && nowNanos - report.receivedNanos <= VALID_NANOS && voters.contains(witness)) {
                logs.put(witness, report.last);
            }
        });
        List<PeerId> awaited = voters.stream()
                .filter(voter -> !logs.containsKey(voter) && !absent.test(voter))
                .toList();
        for (PeerId voter : voters) {
            LogId own = logs.get(voter);
            if (awaited.contains(voter)) {
                return Optional.empty();
            }
            if (own != null) {
                long votes = logs.values().stream()
                        .filter(log -> log.compareTo(own) <= 0)
                        .count();
                if (2 * (votes + awaited.size()) > voters.size()) {
                    return 2 * votes > voters.size() ? Optional.of(voter) : Optional.empty();
                }
            }
        }
        return Optional.empty();
    }
}
