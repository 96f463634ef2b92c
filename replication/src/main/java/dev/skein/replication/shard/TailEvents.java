package dev.skein.replication.shard;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.node.v1.RemovalEffect;
import dev.skein.replication.RemovalGrace;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.RemovalCause;
import dev.skein.replication.shard.channel.RemovalListener;
import dev.skein.replication.shard.channel.TrimmedChannels;
import dev.skein.replication.shard.channel.TrimmedRun;
import dev.skein.replication.shard.read.RecentPages;
import dev.skein.replication.shard.read.TailSlice;
import dev.skein.wire.ChannelKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** What the followers of a shard's channels learn from the present batch. Owned by the apply thread. */
final class TailEvents implements RemovalListener {
    /** The new messages, in order. They refer to the entries' bytes; nothing is copied yet. */
    final List<TailSlice> slices = new ArrayList<>();

    /** The ranges that were hidden, in order. */
    final List<TailGap> gaps = new ArrayList<>();

    final TrimmedChannels trimmed = new TrimmedChannels();

    /** Whether channels have changed in a way that their followers cannot be told. */
    boolean broken;

    private final BooleanSupplier undidChanges;

    /** @param undidChanges whether the deletion that is being reported had changes of earlier messages, or replies */
    TailEvents(BooleanSupplier undidChanges) {
        this.undidChanges = undidChanges;
    }

    @Override
    public void hidden(ChannelHead head, HistoryGap range, RemovalCause cause) {
        RemovalEffect effect = switch (cause) {
            case DELETED ->
                undidChanges.getAsBoolean()
                        ? RemovalEffect.REMOVAL_EFFECT_UNDOES_CHANGES
                        : RemovalEffect.REMOVAL_EFFECT_UNSPECIFIED;
            case REACTION_CLEARED -> RemovalEffect.REMOVAL_EFFECT_UNDOES_CHANGES;
            case SUPERSEDED, LETTER_ENDED -> RemovalEffect.REMOVAL_EFFECT_UNSPECIFIED;
            case DELETED_BY_CHANGE ->
                undidChanges.getAsBoolean()
                        ? RemovalEffect.REMOVAL_EFFECT_UNDOES_CHANGES
                        : RemovalEffect.REMOVAL_EFFECT_IMPLIED;
            case WITH_ORIGINAL, WITH_TRIMMED_ORIGINAL, REPLACED_BY_EDIT, COMPACTED ->
                RemovalEffect.REMOVAL_EFFECT_IMPLIED;
            // Followers know each message's time to live, and a restore ends all tails.
            case EXPIRED, RESTORED -> null;
            // An earlier marker does no harm, whereas each report would empty the followers' memory.
            case REPLACED_BY_MARKER -> null;
        };
        if (effect != null || cause == RemovalCause.REPLACED_BY_MARKER) {
            gaps.add(new TailGap(ChannelKey.of(head.channel()), range, effect, slices.size()));
        }
    }

    @Override
    public void trimmed(ChannelHead head, TrimmedRun run) {
        if (run.wasReadable()) {
            trimmed.add(head, run.lastShardSerial());
        }
    }

    /** Reports the channels that the batch has changed. Pages know when their messages expire. */
    void report(RecentPages pages) {
        if (!pages.isUsed()) {
            return;
        }
        if (broken) {
            pages.forgetAll();
        }
        for (TailSlice slice : slices) {
            if (!slice.section().ephemeral()) {
                pages.changed(slice.channel());
            }
        }
        for (TailGap each : gaps) {
            if (RemovalGrace.appliesTo(each.gap().getCause())) {
                pages.changed(each.channel());
            } else {
                pages.forget(each.channel());
            }
        }
        trimmed.forEach((channel, _) -> pages.changed(channel));
    }

    /** Whether a gap of the batch has a cause that gets no {@link RemovalGrace}. */
    boolean hasDeletion() {
        for (TailGap each : gaps) {
            if (!RemovalGrace.appliesTo(each.gap().getCause())) {
                return true;
            }
        }
        return false;
    }

    /** Starts the next batch. */
    void clear() {
        slices.clear();
        gaps.clear();
        trimmed.clear();
        broken = false;
    }
}
