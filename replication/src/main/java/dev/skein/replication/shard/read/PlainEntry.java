package dev.skein.replication.shard.read;

import dev.skein.core.ChannelPattern;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.Slice;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.SectionView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An entry in which every message got a serial, as in most. The serials then follow from the order of its messages and
 * the first serial of each run, which saves a lookup in the index for each channel. Used once, by one thread.
 */
final class PlainEntry {

    private final long index;
    private final StoredEntry entry;
    private final long timeMillis;
    private final long firstShardSerial;
    private final Map<ChannelKey, Channel> channels;

    private PlainEntry(
            long index, StoredEntry entry, long timeMillis, long firstShardSerial, Map<ChannelKey, Channel> channels) {
        this.index = index;
        this.entry = entry;
        this.timeMillis = timeMillis;
        this.firstShardSerial = firstShardSerial;
        this.channels = channels;
    }

    /**
     * Empty unless the shard serials from the entry's first run to its last message are as many as its messages.
     *
     * @param row of published messages, not restored ones
     */
    static Optional<PlainEntry> of(long index, StoredEntry entry, EntryRuns row, IndexedRuns runs) {
        Map<ChannelKey, Channel> channels = new HashMap<>(row.runs().size() * 2);
        row.runs().forEach(name -> channels.put(ChannelKey.of(name.channel()), new Channel(name)));
        long messages = 0;
        for (int i = 0; i < entry.sections(); i++) {
            messages += entry.section(i).messages();
        }
        SectionView lastSection = entry.section(entry.sections() - 1);
        Channel lastChannel =
                lastSection.parts() == 0 ? null : channels.get(lastSection.channelKey(lastSection.parts() - 1));
        Run first = runs.retained(row.runs().get(0));
        Run last = lastChannel == null ? null : runs.retained(lastChannel.name);
        if (first == null || last == null) {
            return Optional.empty();
        }
        List<Slice> slices = last.slices();
        Slice lastSlice = slices.get(slices.size() - 1);
        long firstShardSerial = first.slices().get(0).shardSerial();
        return lastSlice.shardSerial() + lastSlice.count() - firstShardSerial == messages
                ? Optional.of(new PlainEntry(index, entry, row.timeMillis(), firstShardSerial, channels))
                : Optional.empty();
    }

    long firstShardSerial() {
        return firstShardSerial;
    }

    /**
     * Adds matching messages to a page. False if it stopped early: at a full page, or where messages were removed.
     *
     * @param allIntact whether the heads need not be asked, because the log alone shows what was removed
     */
    boolean read(ChannelPattern pattern, IndexedRuns runs, boolean allIntact, ScanCollector page) {
        long shardSerial = firstShardSerial;
        for (int i = 0; i < entry.sections(); i++) {
            SectionView section = entry.section(i);
            for (int part = 0; part < section.parts(); part++) {
                ChannelKey key = section.channelKey(part);
                int first = section.first(part);
                int count = section.first(part + 1) - first;
                Channel channel = channels.get(key);
                if (channel == null || page.isFull()) {
                    return false;
                }
                String name = channel.name.channel();
                long serial = channel.nextSerial;
                if (shardSerial + count - 1 <= page.shardSerial() || !pattern.covers(name)) {
                    page.pass(index, shardSerial + count - 1, timeMillis);
                } else if (allIntact || runs.isIntact(name, serial, serial + count - 1)) {
                    page.take(name, index, new TailSlice(key, section, first, count, serial, shardSerial, timeMillis));
                } else {
                    return false;
                }
                channel.nextSerial += count;
                shardSerial += count;
            }
        }
        return page.shardSerial() >= shardSerial - 1;
    }

    private static final class Channel {

        private final EntryRuns.Name name;
        private long nextSerial;

        Channel(EntryRuns.Name name) {
            this.name = name;
            this.nextSerial = name.firstSerial();
        }
    }
}
