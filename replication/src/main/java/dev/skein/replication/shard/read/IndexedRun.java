package dev.skein.replication.shard.read;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.store.StoreReader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A retained run and the gaps that overlap it.
 *
 * @param channel full name
 * @param gaps ascending
 */
public record IndexedRun(String channel, Run run, List<HistoryGap> gaps) {

    static IndexedRun of(StoreReader view, ChannelHead head, Run run) {
        return new IndexedRun(
                head.channel(),
                run,
                Gaps.overlapping(view, head, run.firstSerial(), run.lastSerial(), Integer.MAX_VALUE));
    }

    /** Why a serial of the run can't be read; null when it is in no gap. */
    public @Nullable GapCause causeAt(long serial) {
        for (int i = 0; i < gaps.size() && gaps.get(i).getFirstSerial() <= serial; i++) {
            if (serial <= gaps.get(i).getLastSerial()) {
                return gaps.get(i).getCause();
            }
        }
        return null;
    }

    /** Whether gaps cover all of it, so that the log may have released its entry. */
    boolean isHidden() {
        long next = run.firstSerial();
        for (HistoryGap gap : gaps) {
            next = gap.getFirstSerial() <= next ? gap.getLastSerial() + 1 : next;
        }
        return next > run.lastSerial();
    }
}
