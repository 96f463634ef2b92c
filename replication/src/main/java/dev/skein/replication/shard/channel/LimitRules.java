package dev.skein.replication.shard.channel;

import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.shard.channel.ReadableMessages.Stretch;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ChangeKinds;
import java.util.function.Consumer;

/**
 * Decides what the limits by count and bytes take from a channel. Apply and the leader's scan use the same rules.
 *
 * <p>From feature level 7 on, only readable messages count. In a channel without gaps and times to live, those are all
 * retained ones. Any other channel keeps a {@link Tally}, which grows in bounded steps. It never counts too much, so
 * trimming by an unfinished tally is late but never wrong. An empty tally is therefore a valid start for data of an
 * earlier level, a restore, a new policy or a large deletion. Changes count only as bytes, and read markers not at all.
 * From level 8 on, neither do reactions and deletions. From level 9 on, an append's author and ids are free, and the
 * newest message stays; see {@link #isOvergrown}.
 */
public record LimitRules(StoreReader state, ShardPolicy policy, ChannelLimits limits) {

    /** Counting again after an expiry waits for one new message per this many counted ones, which bounds its cost. */
    private static final int RECOUNT_RATIO = 128;

    /** Stretches that a removal subtracts from the tally. Reached: the channel is counted again instead. */
    private static final int DISCOUNTED_MAX = 256;

    /** Covers the author and the ids of an append. */
    private static final int APPEND_BYTES_FREE = 256;

    /** Added to a tally's version, because a new feature level changes what counts, but not the policy's version. */
    private static final long ONLY_TEXT = 1L << 40;

    private static final long APPENDED_TEXT = 1L << 41;

    public LimitRules(StoreReader state, ShardPolicy policy) {
        this(state, policy, ChannelLimits.of(policy));
    }

    /** Whether enough stays without the channel's oldest run. */
    public boolean isSurplus(ChannelHead head, Run oldest) {
        if (!needsTally(head)) {
            return limits.isSurplus(head, oldest);
        }
        Tally left = without(head, oldest.firstSerial(), oldest.lastSerial(), Long.MAX_VALUE);
        return limits.isReached(left.messages(), left.bytes()) && (left.messages() > 0 || !countsAppendedText());
    }

    /** Whether the channel is far over its limit by bytes, as when the newest messages have many edits. */
    public boolean isOvergrown(ChannelHead head) {
        return countsAppendedText() && tally(head).bytes() - limits.bytesMax() > Limits.APPENDED_BYTES_MAX;
    }

    /** Whether {@link #count} has work. */
    public boolean isCountDue(ChannelHead head) {
        return isBehind(head) && (!isStale(head) || isWorthRecounting(head));
    }

    /** Whether the tally is needed, and lacks the newest messages. */
    boolean isBehind(ChannelHead head) {
        return needsTally(head) && limits.isExceeded(head) && tally(head).through() < head.lastSerial;
    }

    /**
     * Advances the tally. The caller marks the head as changed.
     *
     * @param expire puts expired messages into a gap, so that the log releases them and no later count visits them
     * @return the stretches that it looked at
     */
    long count(ChannelHead head, long nowMillis, long stretchesMax, Consumer<Stretch> expire) {
        long seen = advance(head, nowMillis, stretchesMax, expire);
        // What the stale tally has shown to be surplus goes first, or a busy channel might never be trimmed.
        if (seen < stretchesMax
                && isBehind(head)
                && isWorthRecounting(head)
                && !isSurplus(head, RunCursor.at(state, head, head.firstSerial))) {
            head.marks = head.marks.withTally(Tally.NONE);
            seen += advance(head, nowMillis, stretchesMax - seen, expire);
        }
        return seen;
    }

    /** The messages of a range are about to be put into a gap. */
    void discount(ChannelHead head, long first, long last) {
        discount(head, first, last, DISCOUNTED_MAX);
    }

    /** The run is about to be trimmed. */
    void discount(ChannelHead head, Run run) {
        discount(head, run.firstSerial(), run.lastSerial(), Long.MAX_VALUE);
    }

    private void discount(ChannelHead head, long first, long last, long stretchesMax) {
        if (first <= head.marks.tally().through()) {
            head.marks = head.marks.withTally(without(head, first, last, stretchesMax));
        }
    }

    private Tally without(ChannelHead head, long first, long last, long stretchesMax) {
        Tally left = tally(head);
        long from = Math.max(first, head.firstReadable());
        long to = Math.min(last, left.through());
        if (limits.bytesMax() == 0 && !head.hasLabels()) {
            return from > to ? left : left.plus(-Gaps.countOutside(state, head, from, to), 0);
        }
        ReadableMessages counted = new ReadableMessages(state, head, from, to);
        long seen = 0;
        for (Stretch stretch = counted.next(); stretch != null; stretch = counted.next()) {
            if (++seen > stretchesMax) {
                return Tally.NONE;
            }
            left = left.plus(-stretch.messages(), -bytes(stretch));
        }
        return left;
    }

    private long advance(ChannelHead head, long nowMillis, long stretchesMax, Consumer<Stretch> expire) {
        ReadableMessages uncounted = uncounted(head);
        for (long seen = 0; seen < stretchesMax; seen++) {
            Stretch stretch = uncounted.next();
            if (stretch == null) {
                head.marks = head.marks.withTally(tally(head).advancedTo(head.lastSerial, Long.MAX_VALUE));
                return seen;
            }
            if (isStale(head, stretch)) {
                return seen;
            }
            for (Stretch part : stretch.byExpiry()) {
                long expiresMillis = part.run().expiresMillis(part.first());
                if (expiresMillis <= nowMillis) {
                    expire.accept(part);
                } else {
                    head.marks = head.marks.withTally(
                            tally(head).plus(part.messages(), bytes(part)).advancedTo(part.last(), expiresMillis));
                }
            }
        }
        return stretchesMax;
    }

    private boolean needsTally(ChannelHead head) {
        return (head.mayHaveGapsThrough(head.lastSerial)
                        || head.marks.lastExpiring() >= head.firstSerial
                        || head.hasLabels())
                && policy.getFeatureLevel() >= FeatureLevel.COMBINED;
    }

    private Tally tally(ChannelHead head) {
        Tally stored = head.marks.tally();
        long version =
                policy.getVersion() + (countsOnlyText() ? ONLY_TEXT : 0) + (countsAppendedText() ? APPENDED_TEXT : 0);
        return stored.policyVersion() == version ? stored : Tally.empty(version);
    }

    private boolean isStale(ChannelHead head) {
        Stretch next = uncounted(head).next();
        return next != null && isStale(head, next);
    }

    /** Whether a counted message may have expired before the next one came, so that both must not count together. */
    private boolean isStale(ChannelHead head, Stretch next) {
        return tally(head).expiresMillis() <= next.run().timeMillis();
    }

    private boolean isWorthRecounting(ChannelHead head) {
        Tally tally = tally(head);
        return head.lastSerial - tally.through() >= tally.messages() / RECOUNT_RATIO;
    }

    private ReadableMessages uncounted(ChannelHead head) {
        return new ReadableMessages(state, head, tally(head).through() + 1, head.lastSerial);
    }

    private long bytes(Stretch stretch) {
        return limits.bytesMax() == 0 ? 0 : stretch.bytes(this::bytes);
    }

    /** A streamed answer has many short parts, each with its author and ids. */
    private long bytes(Label label, long bodyBytes) {
        if (label.kind() == ChangeKind.CHANGE_KIND_APPEND && countsAppendedText()) {
            return Math.max(Math.min(label.payloadBytes(), bodyBytes), bodyBytes - APPEND_BYTES_FREE);
        }
        return !label.isChange() || counts(label.kind()) ? bodyBytes : 0;
    }

    /** Readers must not push messages out. */
    private boolean counts(ChangeKind change) {
        return countsOnlyText() ? ChangeKinds.isRevision(change) : change != ChangeKind.CHANGE_KIND_READ;
    }

    private boolean countsAppendedText() {
        return countsOnlyText() && policy.getFeatureLevel() >= FeatureLevel.SAFE_DEFAULTS;
    }

    private boolean countsOnlyText() {
        return policy.getChanges() && limits.bytesMax() != 0 && policy.getFeatureLevel() >= FeatureLevel.CROWDS;
    }
}
