package dev.skein.backup.internal;

import com.google.protobuf.ByteString;
import dev.skein.backup.internal.format.ChannelListReader;
import dev.skein.backup.internal.format.FileThreads;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.core.ChannelPattern;
import dev.skein.core.RestoreLimits;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.backup.v1.ImportRequest;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.PendingChannels;
import dev.skein.wire.ChannelHash;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends one consumer group's pending channels to the shards of a filled namespace. A shard keeps the first record of a
 * channel, so a resumed restore sends them all again. Used once.
 */
final class ProgressImport {

    /** Of the batches that are being filled, together. */
    private static final int BUFFERED_BYTES = 4 << 20;

    private static final int BATCH_BYTES_MAX = 256 << 10;

    private final BackupCalls calls;
    private final Namespace namespace;
    private final ConsumerGroup group;
    private final Map<String, Long> failedLater;
    private final List<Batch> batches = new ArrayList<>();

    /**
     * @param group as the backup has it
     * @param generation of the restored group
     * @param failedLater see {@link LateLetters#firstSerials}
     */
    ProgressImport(
            BackupCalls calls,
            Namespace namespace,
            ConsumerGroup group,
            long generation,
            Map<String, Long> failedLater) {
        this.failedLater = failedLater;
        this.calls = calls;
        this.namespace = namespace;
        this.group = group;
        for (int shard = 0; shard < namespace.getSpec().getShards(); shard++) {
            batches.add(new Batch(
                    shard,
                    PendingChannels.newBuilder()
                            .setGroup(group.getSpec().getName())
                            .setGeneration(generation)
                            .setPattern(rename(group.getSpec().getChannels()))));
        }
    }

    RestoredGroups.Progress run(RestorePlan plan) {
        boolean rewound = !failedLater.isEmpty();
        for (RestorePlan.Shard shard : RestoredGroups.shardsOf(group.getSpec().getChannels(), plan.shards())) {
            rewound |= rewind(shard);
            ShardFile known = RestoredGroups.progressFile(group, shard);
            forEachPending(known, this::add);
            if (!known.equals(shard.last())) {
                addGrown(known, shard.last());
            }
        }
        failedLater.forEach((channel, serial) -> add(ChannelProgress.newBuilder()
                .setChannel(channel)
                .setDoneThrough(serial - 1)
                .build()));
        RestoredGroups.shardsOf(rename(group.getSpec().getChannels()), batches).forEach(this::send);
        if (batches.stream().anyMatch(batch -> batch.channels > RestoreLimits.PENDING_CHANNELS_MAX)) {
            return RestoredGroups.Progress.TOO_MANY_CHANNELS;
        }
        return rewound ? RestoredGroups.Progress.REWOUND : RestoredGroups.Progress.EXACT;
    }

    /**
     * A group counts removed messages as done. Where such messages may come back, the channel gets the progress of an
     * increment that still had them. Returns whether any did.
     */
    private boolean rewind(RestorePlan.Shard shard) {
        long before = channelsAdded();
        int settled = shard.settledFiles();
        for (int i = Math.max(0, settled - 1); i <= settled && i < shard.files().size() - 1; i++) {
            forEachRegaining(shard.files().get(i), shard, this::add);
        }
        return channelsAdded() > before;
    }

    private void forEachRegaining(ShardFile file, RestorePlan.Shard shard, Consumer<ChannelProgress> target) {
        try (ChannelCursor then = new ChannelCursor(Optional.of(file));
                ChannelCursor last = new ChannelCursor(Optional.of(shard.last()))) {
            forEachPending(file, row -> {
                ByteString channel = row.getChannelBytes();
                if (mayRegain(
                        last.find(channel),
                        row.getDoneThrough() + 1,
                        then.lastSerial(channel),
                        !shard.hasLaterRemovals())) {
                    target.accept(row);
                }
            });
        }
    }

    /** All messages after the last file that knows the group are pending. */
    private void addGrown(ShardFile known, ShardFile last) {
        ChannelPattern pattern = ChannelPattern.parse(group.getSpec().getChannels());
        try (ChannelCursor then = new ChannelCursor(Optional.of(known))) {
            last.forEachChannel(channel -> {
                long done = then.lastSerial(channel.getChannelBytes());
                if (channel.getLastSerial() > done && pattern.covers(channel.getChannel())) {
                    add(ChannelProgress.newBuilder()
                            .setChannel(channel.getChannel())
                            .setDoneThrough(done)
                            .build());
                }
            });
        }
    }

    /** Whether a range of serials has a removal of a kind that the restore undoes. */
    private static boolean mayRegain(List<ChannelState> channel, long first, long last, boolean allUndone) {
        boolean trimmed = channel.isEmpty() || channel.get(0).getFirstSerial() > first;
        return (allUndone && trimmed)
                || channel.stream()
                        .flatMap(state -> state.getGapsList().stream())
                        .filter(gap -> allUndone || gap.getCause() == GapCause.GAP_CAUSE_SUPERSEDED)
                        .anyMatch(gap -> gap.getFirstSerial() <= last && gap.getLastSerial() >= first);
    }

    private long channelsAdded() {
        return batches.stream().mapToLong(batch -> batch.channels).sum();
    }

    private void forEachPending(ShardFile file, Consumer<ChannelProgress> target) {
        try (ChannelListReader channels = file.channels()) {
            while (channels.hasNext()) {
                channels.next().getPendingList().stream()
                        .filter(pending -> pending.getGeneration() == group.getGeneration()
                                && pending.getGroup().equals(group.getSpec().getName()))
                        .forEach(pending -> pending.getChannelsList().forEach(target));
            }
        }
    }

    private void add(ChannelProgress row) {
        ChannelProgress.Builder progress = row.toBuilder().setChannel(rename(row.getChannel()));
        Long failed = failedLater.get(row.getChannel());
        if (failed != null) {
            progress.setDoneThrough(Math.min(row.getDoneThrough(), failed - 1)).clearDoneAhead();
        }
        ChannelProgress renamed = progress.build();
        Batch batch = batches.get(ChannelHash.shardOf(renamed.getChannel(), batches.size()));
        batch.pending.addChannels(renamed);
        batch.channels++;
        batch.bytes += renamed.getSerializedSize();
        if (batch.bytes >= Math.min(BATCH_BYTES_MAX, BUFFERED_BYTES / batches.size())) {
            send(batch);
        }
    }

    private void send(Batch batch) {
        // For a namespace that an earlier attempt has finished, only the result is needed.
        if (namespace.getRestoring()) {
            FileThreads.await(calls.importBatch(ImportRequest.newBuilder()
                    .setNamespace(namespace.getSpec().getName())
                    .setNamespaceEpoch(namespace.getEpoch())
                    .setShard(batch.shard)
                    .setBatch(ImportBatch.newBuilder().setPending(batch.pending))
                    .build()));
        }
        batch.pending.clearChannels();
        batch.bytes = 0;
    }

    private String rename(String channels) {
        return RestoredGroups.rename(
                channels, group.getNamespace(), namespace.getSpec().getName());
    }

    private static final class Batch {
        final int shard;
        final PendingChannels.Builder pending;
        int bytes;

        /** Including those that were sent. */
        long channels;

        Batch(int shard, PendingChannels.Builder pending) {
            this.shard = shard;
            this.pending = pending;
        }
    }
}
