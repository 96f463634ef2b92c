package dev.skein.replication.shard;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.RemovalGrace;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.RemovalCause;
import dev.skein.replication.shard.channel.RemovalListener;
import dev.skein.replication.shard.channel.TrimmedChannels;
import dev.skein.replication.shard.channel.TrimmedRun;
import dev.skein.replication.shard.read.TailSlice;
import dev.skein.wire.ChannelKey;
import java.util.ArrayList;
import java.util.List;

/** What the followers of a shard's channels learn from the present batch. Owned by the apply thread. */
final class TailEvents implements RemovalListener {
    /** The new messages, in order. They refer to the entries' bytes; nothing is copied yet. */
    final List<TailSlice> slices = new ArrayList<>();

    /** The ranges that were hidden, in order. */
    final List<TailGap> gaps = new ArrayList<>();

    final TrimmedChannels trimmed = new TrimmedChannels();

    /** Whether channels have changed in a way that their followers cannot be told. */
    boolean broken;

    @Override
    public void hidden(ChannelHead head, HistoryGap range, RemovalCause cause) {
        boolean isNews =
                switch (cause) {
                    case DELETED,
                            DELETED_BY_CHANGE,
                            SUPERSEDED,
                            WITH_ORIGINAL,
                            WITH_TRIMMED_ORIGINAL,
                            REPLACED_BY_EDIT,
                            LETTER_ENDED -> true;
                    // Followers know each message's time to live, and a restore ends all tails.
                    case EXPIRED, RESTORED -> false;
                };
        if (isNews) {
            gaps.add(new TailGap(ChannelKey.of(head.channel()), range, slices.size()));
        }
    }

    @Override
    public void trimmed(ChannelHead head, TrimmedRun run) {
        if (run.wasReadable()) {
            trimmed.add(head, run.lastShardSerial());
        }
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
