package dev.skein.replication.shard.read;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.RunCursor;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the runs of entries in one view of the state. It caches each channel's current block of the index and its next
 * gap, so walking the log in order costs one lookup for each block. Used by one thread.
 */
public final class IndexedRuns {

    /** A channel takes up to 3 KB. */
    private static final int CHANNELS_MAX = 4_096;

    private final StoreReader view;
    private final Map<String, Channel> channels = new LinkedHashMap<>(16, 0.75f, true);

    public IndexedRuns(StoreReader view) {
        this.view = view;
    }

    /** Those of an entry's runs that are retained. */
    public List<IndexedRun> retained(EntryRuns entry) {
        List<IndexedRun> runs = new ArrayList<>(entry.runs().size());
        for (EntryRuns.Name name : entry.runs()) {
            Channel channel = channel(name.channel());
            if (channel.head.retains(name.firstSerial())) {
                Run run = channel.run(name);
                runs.add(new IndexedRun(name.channel(), run, channel.gaps(run)));
            }
        }
        return runs;
    }

    /** One run; null if it was trimmed. */
    @Nullable
    Run retained(EntryRuns.Name name) {
        Channel channel = channel(name.channel());
        return channel.head.retains(name.firstSerial()) ? channel.run(name) : null;
    }

    /** Whether a channel's head alone shows that a range of its serials can be read. */
    boolean isIntact(String channel, long firstSerial, long lastSerial) {
        ChannelHead head = channel(channel).head;
        return head.retains(firstSerial) && !head.mayHaveGapsThrough(lastSerial);
    }

    /** Whether any run of an entry was trimmed or overlaps a gap. */
    public boolean hasLostMessages(EntryRuns entry) {
        for (EntryRuns.Name name : entry.runs()) {
            Channel channel = channel(name.channel());
            if (!channel.head.retains(name.firstSerial())
                    || (channel.head.mayHaveGapsThrough(Long.MAX_VALUE)
                            && !channel.gaps(channel.run(name)).isEmpty())) {
                return true;
            }
        }
        return false;
    }

    private Channel channel(String name) {
        Channel channel = channels.get(name);
        if (channel == null) {
            if (channels.size() == CHANNELS_MAX) {
                channels.remove(channels.keySet().iterator().next());
            }
            channel = new Channel(name, view.get(Keys.head(name)));
            channels.put(name, channel);
        }
        return channel;
    }

    private final class Channel {
        private final byte @Nullable [] row;
        private final ChannelHead head;
        private List<Run> block = List.of();

        // No gap overlaps this range.
        private long clearFrom;
        private long clearThrough;

        Channel(String name, byte @Nullable [] row) {
            this.row = row;
            this.head = ChannelHead.readWithoutRuns(name, row);
        }

        Run run(EntryRuns.Name name) {
            Run posted = name.run();
            return posted != null ? posted : fromBlock(name.firstSerial());
        }

        private Run fromBlock(long firstSerial) {
            if (block.isEmpty()
                    || firstSerial < block.get(0).firstSerial()
                    || firstSerial > block.getLast().firstSerial()) {
                // Only the block that still grows is part of the head's row.
                boolean inHead = head.blocks().isInHead(firstSerial);
                block = RunCursor.block(view, inHead ? ChannelHead.read(head.channel(), row) : head, firstSerial);
            }
            for (Run run : block) {
                if (run.firstSerial() == firstSerial) {
                    return run;
                }
            }
            throw new StateBrokenException("no run of " + head.channel() + " begins at retained serial " + firstSerial);
        }

        List<HistoryGap> gaps(Run run) {
            if (run.firstSerial() < clearFrom || run.lastSerial() > clearThrough) {
                HistoryGap next = Gaps.from(view, head, run.firstSerial());
                clearFrom = run.firstSerial();
                clearThrough = next == null ? Long.MAX_VALUE : next.getFirstSerial() - 1;
            }
            return run.lastSerial() <= clearThrough
                    ? List.of()
                    : IndexedRun.of(view, head, run).gaps();
        }
    }
}
