package dev.skein.replication.shard;

import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.ChannelLimits;
import dev.skein.replication.shard.channel.LimitRules;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.RunCursor;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the channels that a leader should have trimmed by count and bytes, or forgotten. It scans the heads in bounded
 * steps: once for each policy, and periodically while channels may be forgotten. A channel stays in the backlog until
 * the state shows that its work is done, so a lost proposal costs only time.
 *
 * <p>One for each leadership, owned by the thread that ticks the leader. It only reads the state.
 */
public final class ChannelBacklog {

    /** Names in the backlog. Even the longest fit into one entry together. */
    static final int CHANNELS_MAX = 2_048;

    /** Heads that one step reads: a few milliseconds. */
    private static final int HEADS_PER_STEP = 2_048;

    /** The same when each needs a lookup in the index. */
    private static final int LOOKUPS_PER_STEP = 256;

    // Scans for idle channels are an eighth of the idle time apart, within these bounds.
    private static final long SCAN_PAUSE_MILLIS_MIN = 1_000;
    private static final long SCAN_PAUSE_MILLIS_MAX = 3_600_000;

    private final Housekeeping shard;
    private final RestoredExpiry restored = new RestoredExpiry();
    private final Set<String> channels = new LinkedHashSet<>();

    private ChannelLimits limits = new ChannelLimits(0, 0, 0);
    private boolean scanWanted;
    private boolean scannedForGaps;
    private long scanEndedMillis;

    /** Null between scans. */
    private byte @Nullable [] scanFrom;

    /**
     * Work that is due.
     *
     * @param trim full names of channels that hold more than the policy grants, or begin with deleted or expired runs
     * @param forget full names of idle channels
     */
    public record Due(List<String> trim, List<String> forget) {

        /** No work. */
        public static final Due NOTHING = new Due(List.of(), List.of());

        /** Whether there is no work. */
        public boolean isEmpty() {
            return trim.isEmpty() && forget.isEmpty();
        }
    }

    /** An empty backlog; its first step begins a scan if the policy has limits. */
    public ChannelBacklog(Housekeeping shard) {
        this.shard = shard;
    }

    /**
     * Takes one step, and returns what is due now.
     *
     * @param policy the one in force
     * @param nowMillis log time that an entry would have
     */
    public Due step(ShardPolicy policy, long nowMillis) {
        follow(ChannelLimits.of(policy));
        shard.update(restored);
        scanWanted |= shard.moveLeftOver(channels);
        if (!scannedForGaps && shard.hasGaps()) {
            // An earlier leader may have left deleted runs to trim.
            scannedForGaps = true;
            scanWanted = true;
        }
        if (scanFrom == null
                && (scanWanted || isIdleScanDue(nowMillis) || restored.isScanDue(nowMillis, scanEndedMillis))) {
            restored.scanStarts(nowMillis);
            scanWanted = false;
            scanFrom = Keys.start(Keys.HEADS);
        }
        if (scanFrom == null && channels.isEmpty()) {
            return Due.NOTHING;
        }
        Due due = new Due(new ArrayList<>(), new ArrayList<>());
        try (StoreView view = shard.view()) {
            LimitRules rules = new LimitRules(view, policy);
            for (Iterator<String> names = channels.iterator(); names.hasNext(); ) {
                String name = names.next();
                if (!addIfDue(rules, ChannelHead.read(name, view.get(Keys.head(name))), nowMillis, due)) {
                    names.remove();
                }
            }
            scan(rules, nowMillis, due);
        }
        return due;
    }

    /** Whether no step has work before a log time, unless something is applied. */
    public boolean isIdleUntil(long millis) {
        return scanFrom == null
                && channels.isEmpty()
                && !scanWanted
                && !isIdleScanDue(millis)
                && !restored.isScanDue(millis, scanEndedMillis);
    }

    private void follow(ChannelLimits present) {
        if (!present.equals(limits)) {
            limits = present;
            scanFrom = null;
            scannedForGaps = false;
            scanWanted = restored.isActive() || limits.trims() || limits.idleMillis() > 0;
        }
    }

    private boolean isIdleScanDue(long nowMillis) {
        long pause = Math.max(SCAN_PAUSE_MILLIS_MIN, Math.min(SCAN_PAUSE_MILLIS_MAX, limits.idleMillis() / 8));
        return limits.idleMillis() > 0 && nowMillis - scanEndedMillis >= pause;
    }

    private void scan(LimitRules rules, long nowMillis, Due due) {
        if (scanFrom == null) {
            return;
        }
        try (Cursor heads = rules.state().ascending(scanFrom, Keys.end(Keys.HEADS))) {
            for (int i = 0;
                    i < (restored.isActive() ? LOOKUPS_PER_STEP : HEADS_PER_STEP) && channels.size() < CHANNELS_MAX;
                    i++) {
                if (!heads.next()) {
                    scanFrom = null;
                    scanEndedMillis = nowMillis;
                    return;
                }
                scanFrom = Keys.after(heads.key());
                String name = Keys.headChannel(heads.key());
                if (!channels.contains(name)
                        && addIfDue(rules, ChannelHead.read(name, heads.value()), nowMillis, due)) {
                    channels.add(name);
                }
            }
        }
    }

    private boolean addIfDue(LimitRules rules, ChannelHead head, long nowMillis, Due due) {
        if (limits.isIdle(head, nowMillis)) {
            return due.forget().add(head.channel());
        }
        if ((head.isEmpty() || !restored.isActive())
                && !limits.isExceeded(head)
                && head.firstReadable() == head.firstSerial) {
            return false;
        }
        Run oldest = RunCursor.at(rules.state(), head, head.firstSerial);
        boolean surplus = limits.isExceeded(head) && (rules.isCountDue(head) || rules.isSurplus(head, oldest));
        return (restored.isDue(oldest, nowMillis) || surplus || oldest.lastSerial() < head.firstReadable())
                && due.trim().add(head.channel());
    }
}
