package dev.skein.replication.shard;

import dev.skein.core.FeatureLevel;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.replication.store.ShardStore;
import org.junit.jupiter.api.Nested;

final class PublishRulesTest {

    @Nested
    final class AtTheShippedLevel extends InMemory {}

    @Nested
    final class AtLevelOne extends InMemory {
        @Override
        int level() {
            return FeatureLevel.INITIAL;
        }
    }

    @Nested
    final class AtLevelSix extends InMemory {
        @Override
        int level() {
            return FeatureLevel.CONSUMER_GROUPS;
        }
    }

    private abstract static class InMemory extends PublishRulesContract {
        @Override
        ShardStore newStore() {
            return new InMemoryShardStore();
        }
    }
}
