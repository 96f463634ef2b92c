package dev.skein.replication.shard.change;

import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.PostingBody;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.Slice;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * A labelled message and its place in the log, from which it is read without a search in the postings.
 *
 * @param index of its Raft entry
 * @param offset of the message in the slice
 */
public record Located(long serial, Label label, long index, long timeMillis, Slice slice, int offset) {

    /** The messages of a run that lie in a range; none if the run has no labels. */
    static List<Located> of(Run run, long first, long last) {
        List<Label> labels = run.details().labels();
        List<Located> found = new ArrayList<>();
        if (labels.isEmpty()) {
            return found;
        }
        long start = run.firstSerial();
        for (Slice slice : run.slices()) {
            for (long serial = Math.max(first, start); serial <= last && serial < start + slice.count(); serial++) {
                Label label = labels.get((int) (serial - run.firstSerial()));
                found.add(new Located(serial, label, run.index(), run.timeMillis(), slice, (int) (serial - start)));
            }
            start += slice.count();
        }
        return found;
    }

    static Located read(RowReader row) {
        return new Located(
                row.number(), Label.read(row), row.number(), row.number(), PostingBody.readSlice(row, 0), row.count());
    }

    RowWriter write(RowWriter row) {
        label.write(row.number(serial));
        PostingBody.writeSlice(row.number(index).number(timeMillis), slice, 0, slice.place());
        return row.number(offset);
    }

    public long shardSerial() {
        return slice.shardSerial() + offset;
    }

    /** Its slice as a run. */
    public Run run() {
        Slice.Place place = slice.place();
        long bytes = place == null ? 0 : (long) place.firstBytes() + place.moreBytes();
        return new Run(serial - offset, index, timeMillis, slice.count(), bytes, List.of(slice));
    }

    /** The time that readers are shown. */
    public long shownMillis() {
        return label.isImported() ? label.threading().importedMillis() : timeMillis;
    }
}
