package dev.skein.replication.shard;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.ShardExport;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.removal.ErasureBatch;
import dev.skein.replication.store.InMemoryShardStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A {@link TestShard} with retention by key, and the commands that delete and restore. */
final class DeletingShard {

    final TestShard shard = new TestShard(new InMemoryShardStore());

    DeletingShard(long epoch) {
        this(epoch, FeatureLevel.SUPPORTED);
    }

    DeletingShard(long epoch, int level) {
        ShardPolicy.Builder policy =
                TestShard.POLICY.toBuilder().setEpoch(epoch).setFeatureLevel(level);
        policy.getRetentionBuilder().setLatestPerKey(true);
        shard.policy(policy.build());
    }

    static Removal.Builder range(long first, long last) {
        return Removal.newBuilder()
                .setChannel(TestShard.ROOM)
                .setFirstSerial(first)
                .setLastSerial(last);
    }

    static ByteString keyed(String key, String text) {
        return MessageBody.newBuilder()
                .setKey(key)
                .setPayload(ByteString.copyFromUtf8(text))
                .build()
                .toByteString();
    }

    /** One entry for each text, a second apart. */
    DeletingShard publish(String... texts) {
        for (String text : texts) {
            shard.now += 1_000;
            shard.publish(TestShard.to(TestShard.ROOM, text));
        }
        return this;
    }

    CommandOutcome command(ShardEntry.Builder entry) {
        long index = shard.machine.appliedIndex() + 1;
        ByteString bytes = entry.setTimeMs(shard.now).build().toByteString();
        shard.log.put(index, bytes);
        ApplyBatch batch = shard.machine.begin();
        batch.apply(index, 1, bytes);
        batch.finish();
        return batch.command().orElseThrow();
    }

    RemovalResult remove(Removal.Builder removal, String... notice) {
        ShardEntry.Builder entry = ShardEntry.newBuilder().setRemoval(removal);
        if (notice.length > 0) {
            entry.addSections(TestShard.to(TestShard.ROOM, notice));
        }
        return ((CommandOutcome.Removed) command(entry)).result();
    }

    Reason refusal(ShardEntry.Builder entry) {
        return ((CommandOutcome.Refused) command(entry)).error().getReason();
    }

    List<String> texts() {
        return shard.texts(TestShard.ROOM);
    }

    List<HistoryGap> gaps() {
        return shard.machine
                .read(ChannelQuery.forward(TestShard.ROOM, 1, 1_000, 1 << 20))
                .gaps();
    }

    ChannelExtent extent(String channel) {
        return shard.machine.extent(channel);
    }

    /** Does all erasure that is due, and returns the entries that it looked at. */
    List<Long> erase(long nowMillis) {
        List<Long> seen = new ArrayList<>();
        IndexRange all = new IndexRange(1, shard.machine.appliedIndex());
        while (true) {
            try (ErasureBatch batch = shard.machine.erasure().next(all, nowMillis, 100, true)) {
                if (batch.isEmpty()) {
                    return seen;
                }
                batch.entries().forEach(index -> shard.log.computeIfPresent(index, batch::redact));
                seen.addAll(batch.entries());
                batch.done();
            }
        }
    }

    boolean logHolds(String text) {
        return shard.log.values().stream()
                .anyMatch(entry -> entry.toString(StandardCharsets.ISO_8859_1).contains(text));
    }

    List<ExportChunk> export(long afterIndex) {
        List<ExportChunk> chunks = new ArrayList<>();
        try (ShardExport export = shard.machine.export(afterIndex, 0)) {
            do {
                chunks.add(export.next(1 << 10));
            } while (!chunks.get(chunks.size() - 1).hasEnd());
        }
        return chunks;
    }

    DeletingShard restore(List<ExportChunk> chunks) {
        long position = 0;
        for (ExportChunk chunk : chunks) {
            command(ImportEntries.entry(ImportBatch.newBuilder()
                    .setAfter(position)
                    .setThrough(++position)
                    .addAllRuns(chunk.getRunsList())
                    .addAllIds(chunk.getIdsList())
                    .addAllChannels(chunk.getChannelsList())
                    .setSummary(chunk.getEnd())
                    .build()));
        }
        return this;
    }
}
