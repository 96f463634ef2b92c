package dev.skein.benchmarks.micro;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ShardReplica.TailListener;
import dev.skein.replication.TailBatch;
import dev.skein.replication.shard.ApplyBatch;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.ShardMetrics;
import dev.skein.replication.shard.snapshot.IndexFiles;
import dev.skein.replication.store.RocksStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.openjdk.jmh.infra.Blackhole;

/** A new shard's state machine on a {@link BenchStore}. Used by one thread. */
final class BenchShard {

    private final ShardMachine machine;
    private long index;

    BenchShard(ShardId id, RocksStore store, Path directory) {
        machine = new ShardMachine(
                id,
                store.shardStore(id),
                any -> Optional.empty(),
                TimeSource.system(),
                new ShardMetrics(new MetricRegistry()),
                new IndexFiles(id, directory));
        apply(ShardEntry.newBuilder()
                .setPolicy(ShardPolicy.newBuilder()
                        .setVersion(1)
                        .setEpoch(1)
                        .setDedupWindowMs(600_000)
                        .setFeatureLevel(FeatureLevel.SUPPORTED))
                .build()
                .toByteString());
    }

    /** Applies one entry as a batch of its own. */
    List<PublishOutcome> apply(ByteString entry) {
        ApplyBatch batch = machine.begin();
        List<PublishOutcome> outcomes = batch.apply(++index, 1, entry);
        batch.finish();
        return outcomes;
    }

    /** Follows a channel; what arrives goes into the black hole. */
    void follow(String channel, Blackhole sink) {
        machine.follow(channel, new Follower(sink));
    }

    void close() {
        machine.close();
    }

    private record Follower(Blackhole sink) implements TailListener {

        @Override
        public void appended(TailBatch batch) {
            sink.consume(batch.messages());
        }

        @Override
        public void lost() {}
    }
}
