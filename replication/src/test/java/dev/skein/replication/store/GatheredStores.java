package dev.skein.replication.store;

/** A node's store without RocksDB, for tests in other packages. */
public final class GatheredStores {

    private GatheredStores() {}

    public static ShardStore inMemory() {
        return new GatheringShardStore(new InMemoryShardStore(), () -> 1 << 16, () -> 0, new MemoryBudget(1 << 20));
    }
}
