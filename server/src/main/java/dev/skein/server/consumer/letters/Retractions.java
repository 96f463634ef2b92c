package dev.skein.server.consumer.letters;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.proto.replication.v1.LetterSummary;
import dev.skein.proto.replication.v1.LetterWatch;
import dev.skein.proto.replication.v1.RemovedRange;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.replication.consumer.ShardLetters;
import dev.skein.replication.control.NamespaceLifecycle;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The part of a pass for the shard's originals: it retracts the letters of pending ranges, a page at a time. */
final class Retractions {

    private final Pass pass;

    /** The watches to retract next, each with the ordinal of a range that covers it. */
    private final Map<LetterWatch, Long> batch = new LinkedHashMap<>();

    /** Ranges that must stay pending, and the dead-letter channels that are the cause. */
    private final Set<Long> unfinished = new HashSet<>();

    private final Set<String> unavailable = new HashSet<>();

    Retractions(Pass pass) {
        this.pass = pass;
    }

    void run() {
        LetterSummary summary = pass.letters().summary();
        for (long after = 0; summary.getPending() > 0 && after < summary.getPendingOrdinal(); ) {
            List<RemovedRange> ranges = pass.letters().pending(after);
            if (ranges.isEmpty()) {
                return;
            }
            for (RemovedRange range : ranges) {
                forEachPage(range, watches -> add(range, watches));
                after = range.getOrdinal();
            }
            flush(ranges);
            unfinished.clear();
        }
    }

    /** Drops the watches whose letters went with their namespace. Nobody else would release them. */
    void dropOrphans() {
        forEachPage(null, watches -> {
            List<LetterWatch> orphans = watches.stream().filter(this::isOrphan).toList();
            if (!orphans.isEmpty()) {
                pass.commit(LetterCommand.newBuilder().addAllUnwatch(orphans));
            }
        });
    }

    private void forEachPage(@Nullable RemovedRange range, Consumer<List<LetterWatch>> action) {
        List<LetterWatch> page = pass.letters().watches(range, null);
        action.accept(page);
        while (page.size() == ShardLetters.PAGE) {
            page = pass.letters().watches(range, page.getLast());
            action.accept(page);
        }
    }

    private void add(RemovedRange range, List<LetterWatch> watches) {
        if (batch.size() + watches.size() > ShardLetters.PAGE) {
            flush(List.of());
        }
        watches.forEach(watch -> batch.putIfAbsent(watch, range.getOrdinal()));
    }

    /** @param read ranges of which every watch has been added */
    private void flush(List<RemovedRange> read) {
        LetterCommand.Builder done = LetterCommand.newBuilder();
        batch.keySet().stream()
                .collect(Collectors.groupingBy(watch -> watch.getLetter().getChannel()))
                .forEach((channel, watches) -> {
                    if (!unavailable.contains(channel) && pass.attempt(() -> retract(channel, watches))) {
                        done.addAllUnwatch(watches);
                    } else {
                        unavailable.add(channel);
                        watches.forEach(watch -> unfinished.add(batch.get(watch)));
                    }
                });
        batch.clear();
        read.stream()
                .map(RemovedRange::getOrdinal)
                .filter(ordinal -> !unfinished.contains(ordinal))
                .forEach(done::addFinish);
        if (done.getUnwatchCount() + done.getFinishCount() > 0) {
            pass.commit(done);
        }
    }

    private void retract(String channel, List<LetterWatch> watches) {
        List<LetterWatch> live =
                watches.stream().filter(watch -> !isOrphan(watch)).toList();
        if (!live.isEmpty()) {
            Namespace target = LetterSources.open(pass.state(), LetterFormat.namespace(channel))
                    .filter(found ->
                            live.stream().allMatch(watch -> watch.getLetterGeneration() == found.getGeneration()))
                    .orElseThrow(() -> new ReplicationException(
                            Reason.REASON_UNKNOWN_NAMESPACE,
                            Checks.text("channel", channel, "one of a known namespace")));
            // A key's hash must not leave the source's regions.
            LetterCommand.Builder command = LetterCommand.newBuilder().addAllRetract(live);
            command.getRetractBuilderList()
                    .forEach(watch -> watch.getOriginBuilder().clearKeyHash());
            pass.commands().await(pass.commands().send(target, channel, command));
        }
    }

    private boolean isOrphan(LetterWatch watch) {
        return NamespaceLifecycle.isDeleted(
                pass.state(), LetterFormat.namespace(watch.getLetter().getChannel()), watch.getLetterGeneration());
    }
}
