package dev.skein.replication.shard;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.shard.row.Progress;
import dev.skein.wire.SectionView;

/** Replays sections from below feature level 8. Each level ignored the fields that it did not know. */
final class LegacySectionRules extends SectionRules {

    private final boolean combined;

    LegacySectionRules(Progress progress) {
        combined = progress.hasLevel(FeatureLevel.COMBINED);
    }

    @Override
    boolean isChange(SectionView section) {
        return combined && super.isChange(section);
    }

    @Override
    boolean needsParticipants(SectionView section, ShardPolicy policy) {
        return false;
    }

    @Override
    boolean comparesIds(SectionView section) {
        return combined && super.comparesIds(section);
    }

    @Override
    boolean isSameMessage(SectionView section, int message, int storedMark) {
        return false;
    }

    @Override
    boolean isLimited(SectionView section) {
        return false;
    }
}
