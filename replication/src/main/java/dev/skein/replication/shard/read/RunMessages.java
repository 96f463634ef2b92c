package dev.skein.replication.shard.read;

import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.Slice;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.SectionView;
import java.util.Optional;
import java.util.function.LongFunction;

/** A run's messages, read back from its Raft entry. */
final class RunMessages {

    private final ChannelKey channel;
    private final Run run;
    private final TailSlice[] slices;
    private final int entryBytes;

    private RunMessages(ChannelKey channel, Run run, StoredEntry entry) {
        this.channel = channel;
        this.run = run;
        this.entryBytes = entry.size();
        this.slices = new TailSlice[run.slices().size()];
        long serial = run.firstSerial();
        for (int i = 0; i < slices.length; i++) {
            slices[i] = find(entry, run.slices().get(i), serial);
            serial += slices[i].count();
        }
    }

    /**
     * @param entries by index
     * @throws EntryMissingException when the log doesn't have the entry
     * @throws StateBrokenException when the entry doesn't hold the run
     */
    static RunMessages read(LongFunction<Optional<StoredEntry>> entries, ChannelKey channel, Run run) {
        StoredEntry entry = entries.apply(run.index())
                .orElseThrow(() -> new EntryMissingException(run.index(), channel.toString(), run.firstSerial()));
        return new RunMessages(channel, run, entry);
    }

    /** Size of the whole entry. */
    int entryBytes() {
        return entryBytes;
    }

    /** The messages of one of the run's slices. */
    TailSlice slice(int ordinal) {
        return slices[ordinal];
    }

    /** The message of a serial of the run. */
    PlacedMessage at(long serial) {
        for (TailSlice slice : slices) {
            long offset = serial - slice.serial();
            if (offset >= 0 && offset < slice.count()) {
                return slice.at((int) offset);
            }
        }
        throw mismatch(serial);
    }

    private TailSlice find(StoredEntry entry, Slice slice, long serial) {
        SectionView section = slice.section() < entry.sections() ? entry.section(slice.section()) : null;
        if (section == null || !holds(section, slice)) {
            throw mismatch(serial);
        }
        return new TailSlice(
                channel, section, slice.ordinal(), slice.count(), serial, slice.shardSerial(), run.timeMillis());
    }

    /** Whether all messages of the slice are of this channel, and stored ones. */
    private boolean holds(SectionView section, Slice slice) {
        long end = (long) slice.ordinal() + slice.count();
        if (section.ephemeral() || end > section.messages()) {
            return false;
        }
        for (int part = section.partOf(slice.ordinal()); section.first(part) < end; part++) {
            if (!section.channelKey(part).equals(channel)) {
                return false;
            }
        }
        return true;
    }

    private StateBrokenException mismatch(long serial) {
        return new StateBrokenException(
                "entry " + run.index() + " doesn't hold serial " + serial + " of " + channel + " where the index says");
    }
}
