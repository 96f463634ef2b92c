package dev.skein.replication.shard.read;

import dev.skein.core.ChannelPattern;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.Slice;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.SectionView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An entry in which every message got a serial, as in most. The serials then follow from the order of its messages and
 * the first serial of each run, which saves a lookup in the index for each channel. Immutable.
 */
final class PlainEntry {

    private final long index;
    private final List<Part> parts;

    private PlainEntry(long index, List<Part> parts) {
        this.index = index;
        this.parts = parts;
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
        Slice lastSlice = slices.getLast();
        long firstShardSerial = first.slices().get(0).shardSerial();
        return lastSlice.shardSerial() + lastSlice.count() - firstShardSerial == messages
                ? layOut(index, entry, row.timeMillis(), firstShardSerial, channels)
                : Optional.empty();
    }

    private static Optional<PlainEntry> layOut(
            long index, StoredEntry entry, long timeMillis, long firstShardSerial, Map<ChannelKey, Channel> channels) {
        List<Part> parts = new ArrayList<>();
        long shardSerial = firstShardSerial;
        for (int i = 0; i < entry.sections(); i++) {
            SectionView section = entry.section(i);
            for (int part = 0; part < section.parts(); part++) {
                ChannelKey key = section.channelKey(part);
                int first = section.first(part);
                int count = section.first(part + 1) - first;
                Channel channel = channels.get(key);
                if (channel == null) {
                    return Optional.empty();
                }
                TailSlice slice =
                        new TailSlice(key, section, first, count, channel.nextSerial, shardSerial, timeMillis);
                parts.add(new Part(channel.name.channel(), slice));
                channel.nextSerial += count;
                shardSerial += count;
            }
        }
        return Optional.of(new PlainEntry(index, parts));
    }

    /** The entry's first messages. */
    TailSlice first() {
        return parts.get(0).slice();
    }

    /**
     * Adds matching messages to a page. False if it stopped early: at a full page, or where messages were removed.
     *
     * @param allIntact whether the heads need not be asked, because the log alone shows what was removed
     */
    boolean read(ChannelPattern pattern, IndexedRuns runs, boolean allIntact, ScanCollector page) {
        for (Part part : parts) {
            TailSlice slice = part.slice();
            if (slice.lastShardSerial() <= page.shardSerial()) {
                continue;
            }
            if (page.isFull()) {
                return false;
            }
            if (!pattern.covers(part.channel())) {
                page.pass(index, slice.lastShardSerial(), slice.timeMillis());
            } else if (allIntact || runs.isIntact(part.channel(), slice.serial(), slice.serial() + slice.count() - 1)) {
                page.take(part.channel(), index, slice);
            } else {
                return false;
            }
        }
        return page.shardSerial() >= parts.getLast().slice().lastShardSerial();
    }

    private record Part(String channel, TailSlice slice) {}

    private static final class Channel {

        private final EntryRuns.Name name;
        private long nextSerial;

        Channel(EntryRuns.Name name) {
            this.name = name;
            this.nextSerial = name.firstSerial();
        }
    }
}
