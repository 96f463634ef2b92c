package dev.skein.replication.shard.channel;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.Position;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Indexes restored messages under their own serials and times. Unlike a publish, one entry may add many runs to a
 * channel. Serials without a message become runs without slices, inside a gap. Owned by the apply thread.
 */
public final class RestoredRuns {

    private final PendingWrites writes;
    private final Progress progress;
    private final ChannelTable channels;
    private final GapTable gaps;

    private record Indexed(ChannelHead head, Run run) {}

    // Of the present entry.
    private final List<Indexed> indexed = new ArrayList<>();
    private final Map<ChannelHead, Run> newest = new HashMap<>();
    private long newestMillis;
    private MessageDetails.Builder details = new MessageDetails.Builder();

    public RestoredRuns(PendingWrites writes, Progress progress, ChannelTable channels) {
        this.writes = writes;
        this.progress = progress;
        this.channels = channels;
        this.gaps = channels.gaps;
    }

    /** Notes the next message of the run that {@link #add} is called with next. */
    public void describe(int offset, int bytes, long ttlMillis) {
        if (MessageDetails.recordsSizes(progress)) {
            details.addSize(bytes);
        }
        if (ttlMillis > 0 && MessageDetails.recordsTtls(progress)) {
            details.setTtl(offset, ttlMillis);
        }
    }

    /** The same for its label. */
    public void label(Label label) {
        details.addLabel(label);
    }

    /** Adds a run above the channel's last serial, and returns it with its details. */
    public Run add(String channel, Run run) {
        ChannelHead head = growing(channel);
        skipTo(head, run.firstSerial() - 1, run.timeMillis());
        Run detailed = run.with(details.build(run.count()));
        index(head, detailed);
        details = new MessageDetails.Builder();
        return detailed;
    }

    /**
     * Extends a channel to a serial, unless it has reached it.
     *
     * @param trimmedMillis log time of the newest message that retention took; 0 when it took none
     */
    public void extend(String channel, long lastSerial, long trimmedMillis) {
        if (lastSerial == 0 && !channels.head(channel).exists()) {
            return;
        }
        ChannelHead head = growing(channel);
        if (lastSerial > head.lastSerial) {
            skipTo(head, lastSerial, newestMillis(head));
        }
        // An empty channel's idle time counts from this.
        long trimmed = trimmedMillis == 0 && head.isEmpty() ? progress.logTime : trimmedMillis;
        head.trimmedTime = Math.max(head.trimmedTime, Math.min(trimmed, progress.logTime));
    }

    /** Sets the ancestors of a channel that exists. */
    public void descend(String channel, List<Position> epochs) {
        Lineage.restore(writes, progress, growing(channel), epochs);
    }

    /** Writes the entry's row. It has the time of the newest run, so that retention by age takes none too early. */
    public void endEntry() {
        if (indexed.isEmpty()) {
            return;
        }
        EntryIndexer indexer = new EntryIndexer(writes, progress, newestMillis, indexed.size(), Slice::place);
        indexed.forEach(each -> indexer.add(each.head(), each.run()));
        indexer.finish();
        newest.clear();
        indexed.clear();
        newestMillis = 0;
    }

    /** The time of a channel's newest message; 0 if it has none. */
    public long newestMillis(ChannelHead head) {
        return head.isEmpty() ? 0 : newestRun(head).timeMillis();
    }

    private Run newestRun(ChannelHead head) {
        Run ofEntry = newest.get(head);
        return ofEntry != null ? ofEntry : RunCursor.at(writes, head, head.lastSerial);
    }

    private ChannelHead growing(String channel) {
        ChannelHead head = channels.changing(channel);
        Lineage.beforeGrowth(writes, progress, head);
        return head;
    }

    private void skipTo(ChannelHead head, long last, long timeMillis) {
        long first = head.lastSerial + 1;
        if (first > last) {
            return;
        }
        if (head.isEmpty()) {
            head.startAfter(last);
        }
        while (head.lastSerial < last) {
            int count = (int) Math.min(Integer.MAX_VALUE, last - head.lastSerial);
            index(head, new Run(head.lastSerial + 1, progress.index, timeMillis, count, 0, List.of()));
        }
        gaps.add(head, first, last, GapCause.GAP_CAUSE_EXPIRED);
    }

    private void index(ChannelHead head, Run run) {
        head.lastSerial = run.lastSerial();
        channels.addBytes(head, run.bytes());
        if (run.expires()) {
            head.marks = head.marks.withLastExpiring(run.lastSerial());
        }
        if (!run.details().labels().isEmpty()) {
            head.marks = head.marks.withLabelAt(run.firstSerial());
        }
        newest.put(head, run);
        indexed.add(new Indexed(head, run));
        newestMillis = Math.max(newestMillis, run.timeMillis());
        progress.digest.add(Arrays.hashCode(head.key()));
        progress.digest.add(run.lastSerial());
        progress.digest.add(run.timeMillis());
    }
}
