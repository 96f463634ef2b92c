package dev.skein.server.messaging.publish;

import dev.skein.core.ShardId;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.wire.SectionView;

/**
 * A section that has passed all checks.
 *
 * @param shard where its channels live
 * @param section what will be proposed, channels with their namespace
 * @param repeatable whether sending it twice has the effect of sending it once: it carries a producer sequence
 *     or a message id on every stored message, or is a read marker
 * @param timeoutMillis how long to try
 */
public record CheckedPublish(ShardId shard, SectionView section, boolean repeatable, long timeoutMillis) {

    /** What it holds of the session's limit of bytes. */
    int bytes() {
        return section.size();
    }

    CheckedPublish with(PublishSection.Builder fields) {
        return new CheckedPublish(shard, section.with(fields), repeatable, timeoutMillis);
    }

    boolean hasProducerOf(CheckedPublish other) {
        return section.producer().equals(other.section.producer());
    }

    /** Whether the shard takes this publish only after the other one. */
    boolean follows(CheckedPublish other) {
        return !section.producer().isEmpty()
                && hasProducerOf(other)
                && section.firstSequence() > other.section.firstSequence();
    }
}
