package dev.skein.backup.internal;

import dev.skein.backup.internal.format.FileThreads;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.proto.replication.v1.ShardSummary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Fills one namespace. The source shards are merged by time, so that each target shard gets its messages oldest first,
 * which is the order in which retention removes them. Used once.
 */
final class NamespaceImport {

    private final RestorePlan plan;
    private final TransferMeter meter;
    private final long fileBytesTotal;
    private final TargetShards targets;
    private final List<SourceShard> sources = new ArrayList<>();
    private final List<RestoredRooms> rooms = new ArrayList<>();
    private long messages;
    private long messagesReported;
    private long bytesReported;

    /** @param fileBytesTotal of the runs of all namespaces of the restore */
    NamespaceImport(RestorePlan plan, TargetShards targets, TransferMeter meter, long fileBytesTotal) {
        this.plan = plan;
        this.targets = targets;
        this.meter = meter;
        this.fileBytesTotal = fileBytesTotal;
    }

    /** Returns the number of messages that the namespace has been given. */
    long run(long untilMillis, ErasedUsers erased, RestoreLosses losses) {
        try (FileThreads readers = FileThreads.readers()) {
            for (RestorePlan.Shard shard : plan.shards()) {
                SourceShard source = new SourceShard(shard, untilMillis, plan.expiredMillis(), losses, this::report);
                sources.add(source);
                LateChanges late = new LateChanges(shard, untilMillis, losses);
                WithheldMessages withheld = new WithheldMessages(shard, untilMillis, erased, late, losses);
                source.withhold(withheld);
                rooms.add(new RestoredRooms(shard, erased, late, withheld));
                if (plan.spec().getChanges()) {
                    source.keepEarlierMarkers();
                    source.countRemovedRevisions();
                }
                losses.uncopied.find(shard, late, plan.spec().getChanges());
                source.start(
                        readers, Math.max(1, FileThreads.READERS / plan.shards().size()));
            }
            mergeRuns(losses);
            copyIds(RecentIds.at(plan.expiredMillis(), plan.spec(), untilMillis));
            targets.finish(copyChannels());
            report(0);
            return messages;
        } finally {
            targets.cancel();
            sources.forEach(SourceShard::close);
        }
    }

    private void mergeRuns(RestoreLosses losses) {
        PriorityQueue<Integer> next = new PriorityQueue<>(
                Comparator.<Integer>comparingLong(shard -> sources.get(shard).nextTimeMillis())
                        .thenComparingInt(shard -> shard));
        IntStream.range(0, sources.size())
                .filter(shard -> sources.get(shard).hasRun())
                .forEach(next::add);
        while (!next.isEmpty()) {
            Integer shard = next.remove();
            MessageRun run = sources.get(shard).takeRun();
            targets.add(run);
            losses.checkAge(run);
            messages += run.getBodiesCount();
            if (sources.get(shard).hasRun()) {
                next.add(shard);
            }
        }
    }

    private void copyIds(RecentIds recent) {
        for (RestorePlan.Shard shard : plan.shards()) {
            long settledMillis =
                    shard.settled().map(file -> file.record().getTimeMs()).orElse(0L);
            recent.read(shard.files(), ids -> {
                ids.forEach(targets::add);
                // The restore may know nothing else of such a channel, which must not assign the id's serial again.
                ids.stream()
                        .filter(id -> id.getTimeMs() > settledMillis)
                        .forEach(id -> targets.add(ChannelState.newBuilder()
                                .setChannel(id.getChannel())
                                .setLastSerial(id.getSerial())
                                .build()));
                report(0);
            });
        }
    }

    /** Any source shard's forgotten channels may belong to any target shard, so all get the same summary. */
    private ShardSummary copyChannels() {
        ShardSummary.Builder merged = ShardSummary.newBuilder();
        List<List<Long>> lineages = new ArrayList<>();
        for (SourceShard source : sources) {
            ShardSummary summary = source.readChannels(targets::add);
            lineages.add(summary.getEpochsList());
            merged.setSerialFloor(Math.max(merged.getSerialFloor(), summary.getSerialFloor()));
            merged.setFloorTimeMs(Math.max(merged.getFloorTimeMs(), summary.getFloorTimeMs()));
            report(0);
        }
        if (plan.spec().getRooms().getParticipants()) {
            rooms.forEach(shard -> shard.forEach(targets::add));
        }
        return merged.addAllEpochs(newestFirst(lineages)).build();
    }

    private static Set<Long> newestFirst(List<List<Long>> lineages) {
        Set<Long> epochs = new LinkedHashSet<>();
        int longest = lineages.stream().mapToInt(List::size).max().orElse(0);
        for (int fromOldest = longest; fromOldest > 0; fromOldest--) {
            for (List<Long> lineage : lineages) {
                if (lineage.size() >= fromOldest) {
                    epochs.add(lineage.get(lineage.size() - fromOldest));
                }
            }
        }
        epochs.remove(0L);
        return epochs;
    }

    private void report(long fileBytes) {
        meter.add(
                (double) fileBytes / fileBytesTotal, messages - messagesReported, targets.bytesAdded() - bytesReported);
        messagesReported = messages;
        bytesReported = targets.bytesAdded();
    }
}
