package dev.skein.local.check;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks what clients saw before and after a forced recovery. Every payload of the run is unique. */
public final class RecoveryHolds {

    /** A message at its position. */
    public record Seen(String channel, long epoch, long serial, String payload) {}

    /** A receipt, and when its publish began. */
    public record Acknowledged(Seen message, long sentNanos) {}

    /**
     * A subscription.
     *
     * @param after the message that it resumed after; empty: it began with the channel
     * @param lost it ended with POSITION_LOST
     */
    public record Followed(
            String subscriber, String channel, Optional<Seen> after, List<Seen> messages, boolean lost) {}

    /**
     * A node that was declared lost and came back.
     *
     * @param stopped it ended or quarantined itself in time
     */
    public record Return(String node, boolean stopped) {}

    /**
     * Everything that a run has recorded.
     *
     * @param survived messages that a surviving node delivered before the recovery
     * @param histories of each channel in the end, from serial 1
     * @param fencedNanos from when no lost node may acknowledge a publish
     */
    public record Evidence(
            List<Acknowledged> receipts,
            List<Seen> survived,
            List<Followed> subscriptions,
            List<Return> returns,
            Map<String, List<Seen>> histories,
            long fencedNanos) {}

    private final Evidence evidence;
    private final Set<String> survived;
    private final Finding kept = new Finding(Promise.RECOVERY_KEEPS_HISTORY, "messages that must be kept");
    private final Finding positions = new Finding(Promise.POSITIONS_HOLD, "subscriptions");
    private final Finding fenced = new Finding(Promise.OLD_VOTERS_FENCED, "returns and later receipts");

    private RecoveryHolds(Evidence evidence) {
        this.evidence = evidence;
        this.survived = evidence.survived().stream().map(Seen::payload).collect(Collectors.toSet());
    }

    public static List<Verdict> check(Evidence evidence) {
        RecoveryHolds checker = new RecoveryHolds(evidence);
        evidence.histories().values().forEach(checker::checkHistory);
        evidence.survived().forEach(checker::checkKept);
        evidence.receipts().forEach(checker::check);
        evidence.subscriptions().forEach(checker::check);
        evidence.returns().forEach(checker::check);
        return List.of(checker.kept.verdict(), checker.positions.verdict(), checker.fenced.verdict());
    }

    /** The acknowledged messages that the recovery gave up. */
    public static List<Seen> lost(Evidence evidence) {
        RecoveryHolds checker = new RecoveryHolds(evidence);
        return evidence.receipts().stream()
                .map(Acknowledged::message)
                .filter(message -> !checker.isKept(message))
                .toList();
    }

    private void checkHistory(List<Seen> history) {
        Set<String> payloads = new HashSet<>();
        for (Seen message : history) {
            if (!payloads.add(message.payload()) || !isKept(message)) {
                kept.broken("%s is a duplicate, or follows a gap", message);
            }
        }
    }

    private void checkKept(Seen message) {
        kept.looked();
        if (!isKept(message)) {
            kept.broken("%s is not in the final history", message);
        }
    }

    private void check(Acknowledged receipt) {
        if (isOfFinalEpoch(receipt.message())) {
            checkKept(receipt.message());
        }
        if (receipt.sentNanos() > evidence.fencedNanos()) {
            fenced.looked();
            if (!isKept(receipt.message())) {
                fenced.broken("%s was acknowledged beside the recovered cluster", receipt.message());
            }
        }
    }

    private void check(Followed followed) {
        positions.looked();
        List<Seen> seen = Stream.concat(followed.after().stream(), followed.messages().stream())
                .toList();
        long serial = followed.after().map(after -> after.serial() - 1).orElse(0L);
        Seen gone = null;
        for (Seen message : seen) {
            if (message.serial() != ++serial || (gone != null && isKept(message))) {
                positions.broken(
                        "%s silently got %s after %s",
                        followed.subscriber(), message, gone == null ? "serial " + (serial - 1) : gone);
                return;
            }
            gone = isKept(message) ? gone : message;
        }
        if (followed.lost()) {
            Seen last = seen.isEmpty() ? null : seen.getLast();
            if (last == null || survived.contains(last.payload()) || isOfFinalEpoch(last)) {
                positions.broken(
                        "%s of %s was told that its valid position %s is lost",
                        followed.subscriber(), followed.channel(), String.valueOf(last));
            }
        } else if (gone != null) {
            positions.broken("%s was not told that %s is lost", followed.subscriber(), gone);
        } else if (serial < history(followed.channel()).size()) {
            positions.broken("%s of %s stopped at serial %d", followed.subscriber(), followed.channel(), serial);
        }
    }

    private void check(Return returned) {
        fenced.looked();
        if (!returned.stopped()) {
            fenced.broken("%s keeps running as a member", returned.node());
        }
    }

    private boolean isKept(Seen message) {
        List<Seen> history = history(message.channel());
        return message.serial() <= history.size()
                && history.get((int) message.serial() - 1).payload().equals(message.payload());
    }

    private boolean isOfFinalEpoch(Seen message) {
        List<Seen> history = history(message.channel());
        return !history.isEmpty() && history.getLast().epoch() == message.epoch();
    }

    private List<Seen> history(String channel) {
        return evidence.histories().getOrDefault(channel, List.of());
    }
}
