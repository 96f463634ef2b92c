package dev.skein.server.messaging.publish;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.RateBucket;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.Tickers;
import dev.skein.wire.Errors;
import dev.skein.wire.Restrictions;
import dev.skein.wire.SectionView;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The writes a second of each namespace through this node. Each kind has a token bucket of its own, so that typing
 * indicators and read markers never delay a message, and no flood delays a deletion or a ban. Thread-safe.
 */
final class WriteQuotas {

    private static final int RESTRICTIONS_PER_SECOND_MIN = 100;

    private enum Kind {
        MESSAGE,
        SIGNAL,
        RESTRICTION
    }

    private record Key(String namespace, int perSecond, Kind kind) {}

    private final ShardMap shards;
    private final TimeSource time;
    private final Cache<Key, RateBucket> buckets;

    WriteQuotas(ShardMap shards, TimeSource time) {
        this.shards = shards;
        this.time = time;
        // The largest batch at the lowest rate is paid off by then.
        this.buckets = CacheBuilder.newBuilder()
                .expireAfterAccess(Duration.ofSeconds(Limits.MESSAGES_PER_PUBLISH_MAX))
                .ticker(Tickers.of(time))
                .build();
    }

    /** Refuses a publish, or else charges it unless the user's own limits refuse it. */
    WriteLimits.Decision admit(CheckedPublish publish, Supplier<WriteLimits.Decision> byUser) {
        String namespace = publish.shard().namespace();
        int quota = shards.quota(namespace).getWritesPerSecond();
        SectionView section = publish.section();
        if (quota == 0) {
            return byUser.get();
        }
        long now = time.nanoTime();
        Kind kind = isRestriction(section)
                ? Kind.RESTRICTION
                : section.ephemeral() || WriteLimits.isMarker(section) ? Kind.SIGNAL : Kind.MESSAGE;
        int perSecond = kind == Kind.RESTRICTION ? Math.max(quota, RESTRICTIONS_PER_SECOND_MIN) : quota;
        Key key = new Key(namespace, perSecond, kind);
        RateBucket bucket =
                buckets.asMap().computeIfAbsent(key, _ -> new RateBucket(perSecond, TimeUnit.SECONDS.toNanos(1), now));
        long waitNanos = bucket.waitNanos(now);
        if (waitNanos > 0) {
            String text = Checks.text(
                    "writes of namespace " + namespace,
                    "too many",
                    "at most " + perSecond + " a second on a node, by quota.writesPerSecond");
            return new WriteLimits.Decision(
                    null,
                    WriteLimits.withWait(
                            Errors.of(Reason.REASON_QUOTA_EXCEEDED, text, Map.of("quota", "writesPerSecond")),
                            waitNanos));
        }
        WriteLimits.Decision decision = byUser.get();
        if (decision.refusal() == null) {
            bucket.charge(section.messages(), now);
        }
        return decision;
    }

    private static boolean isRestriction(SectionView section) {
        return section.messages() == 1
                && MessageFields.hasChange(section, 0)
                && Restrictions.includes(section.message(0));
    }
}
