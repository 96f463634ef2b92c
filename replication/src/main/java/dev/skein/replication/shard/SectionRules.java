package dev.skein.replication.shard;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.shard.room.RoomTable;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.row.Progress;
import dev.skein.wire.SectionView;

/** What a section asks of {@link SectionApplier}. Stateless. */
sealed class SectionRules permits LegacySectionRules {

    private static final SectionRules CURRENT = new SectionRules();

    /** The rules of the entry that is being applied. */
    static SectionRules at(Progress progress) {
        return progress.hasLevel(FeatureLevel.IDENTITY) ? CURRENT : new LegacySectionRules(progress);
    }

    /** A change is the only message of its section. */
    boolean isChange(SectionView section) {
        return section.messages() == 1 && MessageFields.hasChange(section, 0);
    }

    /** Whether the node has routed it for a namespace with participants, which may since have been created again. */
    boolean needsParticipants(SectionView section, ShardPolicy policy) {
        return section.byUser() || (policy.getChanges() && RoomTable.isRoomChange(section));
    }

    /** Whether a retry is compared with its original by channel and message id alone. */
    boolean comparesIds(SectionView section) {
        return section.compareIds();
    }

    /** Whether a message is the retry of one that was stored with another mark. */
    boolean isSameMessage(SectionView section, int message, int storedMark) {
        return (section.owner() != 0 && SectionShape.hadMark(section, message, storedMark))
                || SectionShape.hasMarkWithoutEpoch(section, message, storedMark);
    }

    /** Whether the sender is over its rate, or in slow mode. */
    boolean isLimited(SectionView section) {
        return section.onlyRetry() || section.pauseMillis() != 0;
    }
}
