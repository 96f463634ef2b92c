package dev.skein.server.messaging.publish;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.RateBucket;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.RoomOptions;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.shard.room.RoomTable;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.server.access.Caller;
import dev.skein.server.access.Writer;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.Tickers;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies a namespace's limits to the publishes of users: a token bucket for each user on this node, and the pauses
 * that the shard enforces. Thread-safe.
 *
 * <p>Only the shard can tell the retry of an accepted message from a new one. A publish that is over a limit is
 * therefore still proposed, with {@code only_retry}. Another token bucket bounds what that adds to the log, and the
 * shard's refusals for slow mode and by rooms count against it too.
 */
public final class WriteLimits {

    static final int BURST_SECONDS = 5;
    static final int RETRY_CHECKS_PER_SECOND = 10;

    /** Twice what client-js has in flight for a channel. */
    static final int RETRY_CHECKS_AT_ONCE = 128;

    /** A refused publish stays in the log, so it counts one more check for each such part. The largest one fits. */
    static final int RETRY_CHECK_BYTES = 8 << 10;

    /** Read markers of a user in a channel, unless the namespace has a marker interval. Each reaches every subscriber. */
    static final int MARKERS_PER_SECOND = 1;

    static final int MARKERS_AT_ONCE = 30;

    /** Users and channels with a bucket for markers. Reached: the bucket that was idle longest is full again. */
    private static final int MARKER_BUCKETS_MAX = 65_536;

    /** All buckets are full again by then. */
    private static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(30);

    private static final Set<Reason> OF_SHARD = Set.of(
            Reason.REASON_SLOW_MODE,
            Reason.REASON_NOT_PARTICIPANT,
            Reason.REASON_MUTED,
            Reason.REASON_PERMISSION_DENIED,
            Reason.REASON_ROOM_CONFLICT,
            Reason.REASON_ROOM_LIMIT);

    private final ShardMap shards;
    private final TimeSource time;
    private final WriteQuotas quotas;
    private final Cache<Key, Buckets> users;
    private final Cache<Reader, RateBucket> readers;

    /** The last unfinished call of each user that marks all rooms. */
    private final Map<Reader, CompletableFuture<?>> markingAll = new ConcurrentHashMap<>();

    private record Reader(String channel, long share) {}

    /** A changed rate starts a new bucket. */
    private record Key(String namespace, long share, int perSecond) {}

    /** Typing indicators and read markers have buckets of their own, so that they never delay a message. */
    private record Buckets(RateBucket writes, RateBucket ephemeral, RateBucket markers, RateBucket retryChecks) {

        RateBucket of(SectionView section) {
            return section.ephemeral() ? ephemeral : isMarker(section) ? markers : writes;
        }
    }

    /**
     * What becomes of a publish.
     *
     * @param publish what to propose; null if it is refused at once
     * @param refusal what the user is told unless the shard recognises a retry; null if it is within the limits
     */
    record Decision(
            @Nullable CheckedPublish publish, @Nullable Error refusal) {}

    public WriteLimits(ShardMap shards, TimeSource time) {
        this.shards = shards;
        this.time = time;
        this.quotas = new WriteQuotas(shards, time);
        this.users = CacheBuilder.newBuilder()
                .expireAfterAccess(FORGOTTEN_AFTER)
                .ticker(Tickers.of(time))
                .build();
        this.readers = CacheBuilder.newBuilder()
                .maximumSize(MARKER_BUCKETS_MAX)
                .expireAfterAccess(FORGOTTEN_AFTER)
                .ticker(Tickers.of(time))
                .build();
    }

    /** Counts a publish against its namespace's quota and its writer's limits. */
    Decision admit(CheckedPublish checked, Writer writer) {
        return quotas.admit(checked, () -> admitWriter(checked, writer));
    }

    private Decision admitWriter(CheckedPublish checked, Writer writer) {
        String namespace = checked.shard().namespace();
        boolean byParticipant = writer.share() != Caller.SERVICE_SHARE
                && shards.rooms(namespace).getParticipants();
        boolean needsRole =
                byParticipant || (shards.rooms(namespace).getParticipants() && isRoomChangeForUser(checked.section()));
        CheckedPublish publish =
                needsRole ? checked.with(PublishSection.newBuilder().setByUser(true)) : checked;
        RoomOptions rooms = writer.isUser() ? shards.rooms(namespace) : RoomOptions.getDefaultInstance();
        int perSecond = rooms.getUserWritesPerSecond();
        long pauseMillis = pauseMillis(publish, rooms, writer);
        int messages = publish.section().messages();
        long batchMax = pauseMillis != 0 ? 1 : perSecond != 0 ? (long) BURST_SECONDS * perSecond : messages;

        if (messages > batchMax) {
            String expected = "at most " + batchMax + (pauseMillis != 0 ? " in slow mode" : " at once from a user");
            return onlyRetry(
                    publish,
                    bucketsOf(namespace, writer.share(), perSecond),
                    SectionRefusals.tooLarge("messages", messages, expected));
        }
        boolean marker =
                writer.isUser() && isMarker(publish.section()) && shards.featureLevel() >= FeatureLevel.SAFE_DEFAULTS;
        Error flooding = pauseMillis != 0 || byParticipant || marker ? flooding(namespace, writer.share()) : null;
        if (flooding != null) {
            return new Decision(null, flooding);
        }
        if (perSecond != 0) {
            Buckets buckets = bucketsOf(namespace, writer.share(), perSecond);
            long waitNanos = take(buckets.of(publish.section()), messages, perSecond);
            if (waitNanos > 0) {
                return onlyRetry(publish, buckets, exceeded("writes", namespace, perSecond, waitNanos));
            }
        }
        Error tooSoon =
                marker && pauseMillis == 0 ? takeMarker(publish.section().channel(0), writer.share()) : null;
        if (tooSoon != null) {
            return onlyRetry(publish, bucketsOf(namespace, writer.share(), perSecond), tooSoon);
        }
        CheckedPublish marked = writer.isUser() ? AppendCosts.marked(publish, rooms) : publish;
        return new Decision(
                pauseMillis == 0
                        ? marked
                        : marked.with(PublishSection.newBuilder().setPauseMs(pauseMillis)),
                null);
    }

    /** A service that names a user for a room change acts with their role. An SDK connection names none. */
    private static boolean isRoomChangeForUser(SectionView section) {
        return RoomTable.isRoomChange(section)
                && !MessageFields.decode(section.message(0)).getUser().isEmpty();
    }

    /** Counts a refusal for slow mode, by a room or of a read marker, which has cost an entry in the log. */
    void answered(CheckedPublish publish, long share, PublishOutcome outcome) {
        if (outcome instanceof PublishOutcome.Refused refused
                && (OF_SHARD.contains(refused.error().getReason()) || isMarkerWithoutTarget(publish, refused))) {
            String namespace = publish.shard().namespace();
            int perSecond = shards.rooms(namespace).getUserWritesPerSecond();
            RateBucket checks = bucketsOf(namespace, share, perSecond).retryChecks;
            // Its bytes are in the log already, so they always count. Small refusals do not add to a wait.
            long now = time.nanoTime();
            checks.charge(checks(publish) - (checks.waitNanos(now) == 0 ? 0 : 1), now);
        }
    }

    /** Runs a user's calls that mark all rooms one after the other, so that only the first finds anything to write. */
    public <T> CompletableFuture<T> inTurn(
            String namespace, String user, Supplier<CompletableFuture<T>> call, Executor executor) {
        Reader reader = new Reader(namespace, Caller.shareOfUser(user));
        CompletableFuture<?> ended = new CompletableFuture<>();
        CompletableFuture<?> earlier =
                Objects.requireNonNullElse(markingAll.put(reader, ended), CompletableFuture.completedFuture(null));
        return earlier.thenComposeAsync(_ -> call.get(), executor).whenComplete((_, _) -> {
            markingAll.remove(reader, ended);
            ended.complete(null);
        });
    }

    /** Counts such a call like a marker in one more channel. Returns its refusal, or null. */
    public @Nullable Error takeMarkerOfAll(String namespace, String user) {
        return takeMarker(namespace, Caller.shareOfUser(user));
    }

    /** The refusal of a user who has had too many refusals, or null. A publish hook need not be asked then. */
    public @Nullable Error flooding(String namespace, long share) {
        Buckets buckets = users.getIfPresent(
                new Key(namespace, share, shards.rooms(namespace).getUserWritesPerSecond()));
        long waitNanos = buckets == null ? 0 : buckets.retryChecks.waitNanos(time.nanoTime());
        return waitNanos == 0 ? null : exceeded("refused writes", namespace, RETRY_CHECKS_PER_SECOND, waitNanos);
    }

    private Decision onlyRetry(CheckedPublish publish, Buckets buckets, Error refusal) {
        // A marker without a producer has no receipt to find, and must not use up the checks that messages need.
        if (!publish.repeatable()
                || (isMarker(publish.section()) && publish.section().producer().isEmpty())) {
            return new Decision(null, refusal);
        }
        long waitNanos = take(buckets.retryChecks, checks(publish), RETRY_CHECKS_PER_SECOND);
        if (waitNanos == 0) {
            return new Decision(publish.with(PublishSection.newBuilder().setOnlyRetry(true)), refusal);
        }
        // It may be the retry of a stored batch, which must not get a permanent error.
        return new Decision(
                null,
                refusal.getReason() != Reason.REASON_QUOTA_EXCEEDED
                        ? exceeded("refused writes", publish.shard().namespace(), RETRY_CHECKS_PER_SECOND, waitNanos)
                        : refusal);
    }

    /** Returns the refusal if the user's bucket for the channel is empty. Clients wait as they do for an interval. */
    private @Nullable Error takeMarker(String channel, long share) {
        long burstNanos = TimeUnit.SECONDS.toNanos(MARKERS_AT_ONCE - 1) / MARKERS_PER_SECOND;
        RateBucket bucket = readers.asMap()
                .computeIfAbsent(
                        new Reader(channel, share),
                        _ -> new RateBucket(MARKERS_PER_SECOND, burstNanos, time.nanoTime()));
        long waitNanos = take(bucket, 1, MARKERS_PER_SECOND);
        if (waitNanos == 0) {
            return null;
        }
        String expected = "at most " + MARKERS_AT_ONCE + " at once, and then " + MARKERS_PER_SECOND + " a second";
        return withWait(
                Errors.of(Reason.REASON_SLOW_MODE, Checks.text("read markers of this user", "too many", expected)),
                waitNanos);
    }

    private static boolean isMarkerWithoutTarget(CheckedPublish publish, PublishOutcome.Refused refused) {
        return refused.error().getReason() == Reason.REASON_TARGET_NOT_FOUND && isMarker(publish.section());
    }

    static boolean isMarker(SectionView section) {
        return MessageFields.hasChange(section, 0)
                && ChangeKinds.isMarker(MessageFields.decode(section.message(0)).getChange());
    }

    private static int checks(CheckedPublish publish) {
        return 1 + publish.section().size() / RETRY_CHECK_BYTES;
    }

    /** Returns how long to wait if the bucket lacks the units, and otherwise 0. */
    private long take(RateBucket bucket, int units, int perSecond) {
        long now = time.nanoTime();
        long waitNanos = bucket.waitNanos(now - TimeUnit.SECONDS.toNanos(units - 1L) / perSecond);
        if (waitNanos == 0) {
            bucket.charge(units, now);
        }
        return waitNanos;
    }

    private Buckets bucketsOf(String namespace, long share, int perSecond) {
        long checksNanos = TimeUnit.SECONDS.toNanos(RETRY_CHECKS_AT_ONCE) / RETRY_CHECKS_PER_SECOND;
        return users.asMap()
                .computeIfAbsent(
                        new Key(namespace, share, perSecond),
                        first -> new Buckets(
                                writeBucket(perSecond),
                                writeBucket(perSecond),
                                writeBucket(perSecond),
                                new RateBucket(RETRY_CHECKS_PER_SECOND, checksNanos, time.nanoTime())));
    }

    private RateBucket writeBucket(int perSecond) {
        return new RateBucket(Math.max(1, perSecond), TimeUnit.SECONDS.toNanos(BURST_SECONDS), time.nanoTime());
    }

    /** The longest pause that applies to a message of the section; 0 if none does. */
    private long pauseMillis(CheckedPublish publish, RoomOptions rooms, Writer writer) {
        SectionView section = publish.section();
        boolean anyPause =
                (rooms.getSlowModeMs() | rooms.getMarkerIntervalMs() | rooms.getSlowModeMsByChannelCount()) != 0;
        if (!anyPause || section.ephemeral()) {
            return 0;
        }
        if (MessageFields.hasChange(section, 0) && !isSlowedAppend(section)) {
            return isMarker(section) ? rooms.getMarkerIntervalMs() : 0;
        }
        long longest = 0;
        for (int part = 0; part < section.parts(); part++) {
            String channel = section.channel(part);
            String name = channel.substring(publish.shard().namespace().length() + 1);
            long millis = rooms.getSlowModeMsByChannelOrDefault(name, rooms.getSlowModeMs());
            if (millis > longest && !writer.moderates().test(channel)) {
                longest = millis;
            }
        }
        return longest;
    }

    /** Below feature level 9, apply would not spare a moderator's. */
    private boolean isSlowedAppend(SectionView section) {
        return shards.featureLevel() >= FeatureLevel.SAFE_DEFAULTS
                && ChangeKinds.addsText(MessageFields.decode(section.message(0)).getChange());
    }

    private static Error exceeded(String what, String namespace, int perSecond, long waitNanos) {
        String expected = "at most " + perSecond + " a second in namespace " + namespace;
        return withWait(
                Errors.of(Reason.REASON_QUOTA_EXCEEDED, Checks.text(what + " of this user", "too many", expected)),
                waitNanos);
    }

    static Error withWait(Error refusal, long waitNanos) {
        return refusal.toBuilder()
                .setRetryAfterMs((int) (1 + TimeUnit.NANOSECONDS.toMillis(waitNanos)))
                .build();
    }
}
