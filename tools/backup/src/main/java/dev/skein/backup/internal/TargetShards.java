package dev.skein.backup.internal;

import dev.skein.backup.internal.format.FileThreads;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.backup.v1.ImportRequest;
import dev.skein.proto.backup.v1.ImportResponse;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.proto.replication.v1.RememberedId;
import dev.skein.proto.replication.v1.ShardSummary;
import dev.skein.wire.ChannelHash;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Future;

/**
 * Sorts records into the shards of a namespace that is being restored, and sends them in batches.
 *
 * <p>Records are numbered in the order in which they are added, and each shard remembers the highest number that it has
 * applied. A restore that is run again adds the same records in the same order, and skips those.
 */
final class TargetShards {

    /** Of the batches that are being filled, together. */
    private static final int BUFFERED_BYTES = 4 << 20;

    private static final int BATCH_BYTES_MIN = 16 << 10;
    private static final int BATCH_BYTES_MAX = 512 << 10;

    /** A shard has one batch in flight at most, so that its batches stay in order when one is retried. */
    private static final int IN_FLIGHT_MAX = 16;

    private final BackupCalls calls;
    private final Namespace namespace;
    private final String prefix;
    private final int batchBytes;
    private final long supersedeFromMillis;
    private final List<Shard> shards = new ArrayList<>();
    private final Deque<Future<ImportResponse>> inFlight = new ArrayDeque<>();
    private long position;
    private long bytesAdded;

    /**
     * Asks each shard how far it is.
     *
     * @param supersedeFromMillis the shards apply retention by key for messages from this time on
     */
    TargetShards(BackupCalls calls, Namespace namespace, long supersedeFromMillis) {
        this.supersedeFromMillis = supersedeFromMillis;
        this.calls = calls;
        this.namespace = namespace;
        this.prefix = namespace.getSpec().getName() + ":";
        int count = namespace.getSpec().getShards();
        this.batchBytes = Math.max(BATCH_BYTES_MIN, Math.min(BATCH_BYTES_MAX, BUFFERED_BYTES / count));
        for (int number = 0; number < count; number++) {
            shards.add(new Shard(number, send(number, ImportBatch.getDefaultInstance())));
        }
        shards.forEach(shard -> shard.sent = FileThreads.await(shard.answer).getThrough());
    }

    /** Bytes of the records that were not skipped. */
    long bytesAdded() {
        return bytesAdded;
    }

    void add(MessageRun run) {
        String channel = rename(run.getChannel());
        Shard shard = shardOf(channel);
        boolean supersede = run.getTimeMs() >= supersedeFromMillis;
        // The flag holds for a whole batch. Runs come in order of time, so it changes once.
        if (shard.bytes > 0 && shard.batch.getSupersede() != supersede) {
            flush(shard);
        }
        if (++position > shard.sent) {
            MessageRun renamed = channel.equals(run.getChannel())
                    ? run
                    : run.toBuilder().setChannel(channel).build();
            shard.batch.addRuns(renamed).setSupersede(supersede);
            added(shard, renamed.getSerializedSize());
        }
    }

    void add(RememberedId id) {
        String channel = rename(id.getChannel());
        Shard shard = shardOf(channel);
        if (++position > shard.sent) {
            RememberedId renamed = id.toBuilder().setChannel(channel).build();
            shard.batch.addIds(renamed);
            added(shard, renamed.getSerializedSize());
        }
    }

    void add(ChannelState state) {
        String channel = rename(state.getChannel());
        Shard shard = shardOf(channel);
        if (++position > shard.sent) {
            shard.batch.addChannels(state.toBuilder().setChannel(channel));
            added(shard, state.getSerializedSize());
        }
    }

    /** Sends every shard the rest and the summary, and returns when all have applied it. */
    void finish(ShardSummary summary) {
        position++;
        for (Shard shard : shards) {
            if (position > shard.sent) {
                shard.batch.setSummary(summary);
                flush(shard);
            }
        }
        inFlight.forEach(FileThreads::await);
    }

    /** Stops retrying the batches in flight. */
    void cancel() {
        inFlight.forEach(answer -> answer.cancel(true));
    }

    private String rename(String channel) {
        return channel.startsWith(prefix) ? channel : prefix + channel.substring(channel.indexOf(':') + 1);
    }

    private Shard shardOf(String channel) {
        return shards.get(ChannelHash.shardOf(channel, shards.size()));
    }

    private void added(Shard shard, int bytes) {
        bytesAdded += bytes;
        shard.bytes += bytes;
        if (shard.bytes >= batchBytes) {
            flush(shard);
        }
    }

    private void flush(Shard shard) {
        FileThreads.await(shard.answer);
        shard.answer = send(
                shard.number,
                shard.batch.setAfter(shard.sent).setThrough(position).build());
        shard.sent = position;
        shard.batch.clear();
        shard.bytes = 0;
    }

    private Future<ImportResponse> send(int shard, ImportBatch batch) {
        if (inFlight.size() == IN_FLIGHT_MAX) {
            FileThreads.await(inFlight.remove());
        }
        Future<ImportResponse> answer = calls.importBatch(ImportRequest.newBuilder()
                .setNamespace(namespace.getSpec().getName())
                .setNamespaceEpoch(namespace.getEpoch())
                .setShard(shard)
                .setBatch(batch)
                .build());
        inFlight.add(answer);
        return answer;
    }

    private static final class Shard {
        final int number;
        final ImportBatch.Builder batch = ImportBatch.newBuilder();
        Future<ImportResponse> answer;

        /** The number of the last record that the shard has, or is being sent. */
        long sent;

        int bytes;

        Shard(int number, Future<ImportResponse> answer) {
            this.number = number;
            this.answer = answer;
        }
    }
}
