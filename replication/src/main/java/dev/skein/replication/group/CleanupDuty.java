package dev.skein.replication.group;

import dev.skein.core.ShardId;
import dev.skein.proto.replication.v1.Cleanup;
import dev.skein.proto.replication.v1.GoneMessage;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.shard.ChannelBacklog;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.change.GoneQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A leader's timer for expired state: old messages, channels over their limits, idle channels, message ids and silent
 * producers. It proposes rounds of entries with a budget each, one round at a time, and nothing while nothing is due.
 * One for each leadership, owned by the host's thread.
 */
final class CleanupDuty {

    /** Runs or rows per entry and kind of work: publishes behind the entry wait for some milliseconds. */
    static final int BUDGET = 4_096;

    /** Added to a round beside publishes, and once more for each step of time that the backlog has lasted. */
    static final int BUSY_BUDGET = 512;

    private static final long BUSY_STEP_MILLIS = 60_000;

    /** Half of the entries that may be in flight, so that publishes go on. */
    private static final int ROUND_ENTRIES_MAX = 16;

    /** Publishes wait behind a round, so it has only as many entries as the leader applies in this time. */
    static final long ROUND_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    /** Expiry is checked this often, and at every tick while the last round left work over. */
    private static final long PAUSE_MILLIS = 5_000;

    /** A round has one more entry for each such time that work is overdue. */
    private static final long OVERDUE_MILLIS_PER_ENTRY = 2_000;

    /** All shards tick together. Beside publishes, their rounds are spread over most of a tick, or they would queue. */
    private static final long STAGGER_MILLIS = 170;

    /** About the golden section of that, which spreads any number of shards evenly. */
    private static final long STAGGER_STEP_MILLIS = 107;

    private static final long NEVER = Long.MAX_VALUE;

    private final ShardMachine machine;
    private final Proposer proposer;
    private final ChannelBacklog backlog;
    private final GoneQueue goneQueue = new GoneQueue();
    private final GoneQueue imported = GoneQueue.ofImported();
    private final ObsoleteChanges obsolete;
    private final long staggerMillis;

    /** Log time of the last check for expiry. */
    private long checkedMillis;

    private long pausedSinceMillis;
    private boolean expiryProposed;
    private int channelEntries;
    private long shardSerial;
    private long backlogSinceMillis;
    private long sweepStartedMillis;

    CleanupDuty(ShardId shard, ShardMachine machine, Proposer proposer) {
        this.staggerMillis = shard.number() * STAGGER_STEP_MILLIS % STAGGER_MILLIS;
        this.machine = machine;
        this.proposer = proposer;
        this.obsolete = new ObsoleteChanges(machine);
        this.shardSerial = machine.applied().shardSerial();
        this.backlog = new ChannelBacklog(machine.housekeeping());
    }

    void tick() {
        OptionalLong stamp = proposer.cleanupTime();
        if (stamp.isEmpty()) {
            return;
        }
        long now = stamp.getAsLong();
        ChannelBacklog.Due due = backlog.step(machine.policy(), now);
        channelEntries = due.trim().isEmpty() ? 0 : Math.max(1, Math.min(2 * channelEntries, roundEntriesMax()));
        int expiryEntries = expiryEntries(now);
        long allowance = allowance(now);
        int budget = BUDGET;
        if (due.isEmpty()) {
            expiryEntries = (int) Math.min(expiryEntries, 1 + (allowance - 1) / BUDGET);
            budget = (int) Math.min(BUDGET, allowance);
        }
        int entries = Math.max(Math.max(channelEntries, expiryEntries), due.isEmpty() ? 0 : 1);

        List<ShardEntry> round = new ArrayList<>();
        for (int i = 0; i < entries; i++) {
            ShardEntry.Builder entry = ShardEntry.newBuilder().setTimeMs(now);
            entry.setCleanup(cleanup(due, i, entries).setBudget(budget));
            if (i == 0 && expiryEntries > 0 && ageMillis() > 0 && ageMillis() < now) {
                startSweep(entry, now);
            }
            round.add(entry.build());
        }
        List<GoneMessage> gone = gone(now);
        List<GoneMessage> compacted = obsolete.due(now, 0);
        if (!gone.isEmpty() || !compacted.isEmpty()) {
            round.add(ShardEntry.newBuilder()
                    .setTimeMs(now)
                    .setCleanup(Cleanup.newBuilder()
                            .setBudget((int) Math.min(BUDGET, allowance))
                            .addAllGone(gone)
                            .addAllObsolete(compacted))
                    .build());
        }
        if (entries == 1 && due.isEmpty() && allowance != Long.MAX_VALUE && staggerMillis > 0) {
            proposer.proposeCleanup(round, staggerMillis);
        } else {
            proposer.proposeCleanup(round);
        }
    }

    /** Whether nothing is due within {@link Activity#REST_MILLIS}. */
    boolean isIdle() {
        OptionalLong now = proposer.cleanupTime();
        long horizon = now.orElse(0) + Activity.REST_MILLIS;
        return now.isPresent()
                && backlog.isIdleUntil(horizon)
                && expiredSince() > horizon
                && gone(horizon).isEmpty()
                && obsolete.due(now.getAsLong(), Activity.REST_MILLIS).isEmpty();
    }

    private void startSweep(ShardEntry.Builder entry, long now) {
        if (!machine.housekeeping().isSweeping() && messagesExpiredSince() <= now) {
            entry.getCleanupBuilder().setExpiryWatermark(machine.housekeeping().nextWatermark(now - ageMillis()));
            sweepStartedMillis = now;
        }
    }

    private List<GoneMessage> gone(long millis) {
        if (!machine.policy().getChanges()) {
            return List.of();
        }
        List<GoneMessage> gone = machine.housekeeping().gone(goneQueue, millis);
        return ageMillis() > 0 && ageMillis() < millis
                ? Stream.concat(gone.stream(), machine.housekeeping().gone(imported, millis - ageMillis()).stream())
                        .toList()
                : gone;
    }

    /** How much a round of expiry may remove. Beside publishes it outpaces them, but does not hurry. */
    private long allowance(long now) {
        long published = machine.applied().shardSerial() - shardSerial;
        shardSerial += published;
        return published <= 0
                ? Long.MAX_VALUE
                : 2 * published + BUSY_BUDGET * (1 + Math.max(0, now - backlogSinceMillis) / BUSY_STEP_MILLIS);
    }

    private int roundEntriesMax() {
        long affordable = ROUND_NANOS_MAX / Math.max(1, machine.housekeeping().cleanupNanos());
        return (int) Math.max(1, Math.min(ROUND_ENTRIES_MAX, affordable));
    }

    /** Entries that expired messages, ids and producers need now. */
    private int expiryEntries(long now) {
        boolean paused = now - pausedSinceMillis < PAUSE_MILLIS;
        if (paused && !expiryProposed) {
            return 0;
        }
        long since = expiredSince();
        boolean leftOver = expiryProposed && since <= checkedMillis;
        expiryProposed = leftOver || (!paused && since <= now);
        if (expiryProposed || !paused) {
            checkedMillis = now;
        }
        if (!paused) {
            pausedSinceMillis = now;
        }
        if (!leftOver) {
            backlogSinceMillis = now;
            return expiryProposed ? 1 : 0;
        }
        return (int) Math.min(roundEntriesMax(), 1 + (now - since) / OVERDUE_MILLIS_PER_ENTRY);
    }

    /** The log time at which the oldest expired state became due. Ids and producers are left to traffic at first. */
    private long expiredSince() {
        long rows = later(machine.housekeeping().nextExpiryMillis(), PAUSE_MILLIS);
        return Math.min(rows, messagesExpiredSince());
    }

    /** What expires after a sweep has started waits for a pause, so that the next sweep finds more runs per channel. */
    private long messagesExpiredSince() {
        long oldest = ageMillis() > 0 ? machine.oldestRetainedMillis().orElse(NEVER) : NEVER;
        long since = later(later(oldest, 1), Math.max(0, ageMillis()));
        if (machine.housekeeping().isSweeping()) {
            return Math.min(since, checkedMillis);
        }
        return since > sweepStartedMillis ? Math.max(since, sweepStartedMillis + PAUSE_MILLIS) : since;
    }

    private long ageMillis() {
        return machine.policy().getRetention().getAgeMs();
    }

    private static long later(long time, long millis) {
        return time > NEVER - millis ? NEVER : time + millis;
    }

    /** One entry's share of the channels. If there are fewer to trim than entries, they are named repeatedly. */
    private static Cleanup.Builder cleanup(ChannelBacklog.Due due, int entry, int entries) {
        Cleanup.Builder cleanup = Cleanup.newBuilder();
        List<String> trim = due.trim();
        for (int i = trim.isEmpty() ? 0 : entry % trim.size(); i < trim.size(); i += entries) {
            cleanup.addTrimChannels(trim.get(i));
        }
        for (int i = entry; i < due.forget().size(); i += entries) {
            cleanup.addForgetChannels(due.forget().get(i));
        }
        return cleanup;
    }
}
