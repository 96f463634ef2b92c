package dev.skein.benchmarks.micro;

import dev.skein.core.FileTree;
import dev.skein.core.ShardId;
import dev.skein.replication.store.RocksStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** RocksDB in a temporary directory, with the shards that are kept in it. Used by one thread. */
final class BenchStore implements AutoCloseable {

    private final Path directory;
    private final RocksStore store;
    private final List<BenchShard> shards = new ArrayList<>();

    BenchStore() throws IOException {
        directory = Files.createTempDirectory("skein-micro");
        store = RocksStore.open(directory);
    }

    /** A new, empty shard. */
    BenchShard shard() {
        BenchShard shard = new BenchShard(new ShardId("bench", shards.size()), store, directory);
        shards.add(shard);
        return shard;
    }

    @Override
    public void close() throws IOException {
        shards.forEach(BenchShard::close);
        store.close();
        FileTree.delete(directory);
    }
}
