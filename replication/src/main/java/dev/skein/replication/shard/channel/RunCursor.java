package dev.skein.replication.shard.channel;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.skein.replication.shard.index.Posting;
import dev.skein.replication.shard.index.PostingSearch;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.StoreReader;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A channel's runs in one view of the state, from the one with a retained serial on, upwards or downwards. */
public final class RunCursor {

    private final StoreReader view;
    private final ChannelHead head;
    private final boolean down;
    private long serial;
    private Iterator<Run> runs = Collections.emptyIterator();
    private @Nullable PostingSearch postings;

    // The serials between two holes, in which that search works.
    private long firstPosted;
    private long lastPosted;

    private RunCursor(StoreReader view, ChannelHead head, long serial, boolean down) {
        this.view = view;
        this.head = head;
        this.serial = serial;
        this.down = down;
    }

    /** Starts at the run that holds the serial. */
    public static RunCursor up(StoreReader view, ChannelHead head, long serial) {
        return new RunCursor(view, head, serial, false);
    }

    /** Starts at the run that holds the serial. */
    public static RunCursor down(StoreReader view, ChannelHead head, long serial) {
        return new RunCursor(view, head, serial, true);
    }

    /** The run that holds a retained serial. */
    public static Run at(StoreReader view, ChannelHead head, long serial) {
        return up(view, head, serial).next();
    }

    /** That run, and the later ones that the same lookup finds. */
    public static List<Run> block(StoreReader view, ChannelHead head, long serial) {
        return up(view, head, serial).lookUp();
    }

    /** The first retained serial whose time is not before this one, by binary search: times never decrease. */
    public static long firstSince(StoreReader view, ChannelHead head, long sinceMillis) {
        long from = head.firstSerial;
        long to = head.lastSerial + 1;
        while (from < to) {
            Run run = at(view, head, from + (to - from) / 2);
            if (run.timeMillis() >= sinceMillis) {
                to = run.firstSerial();
            } else {
                from = run.lastSerial() + 1;
            }
        }
        return from;
    }

    static StateBrokenException notIndexed(ChannelHead head, long serial) {
        return new StateBrokenException("serial " + serial + " of " + head.channel() + " is retained but not indexed");
    }

    /** @throws StateBrokenException when there is none: only retained serials may be asked for */
    public Run next() {
        if (!runs.hasNext()) {
            runs = lookUp().iterator();
        }
        Run run = runs.next();
        if (serial < run.firstSerial() || serial > run.lastSerial()) {
            throw notIndexed(head, serial);
        }
        serial = down ? run.firstSerial() - 1 : run.lastSerial() + 1;
        return run;
    }

    private List<Run> lookUp() {
        if (serial < head.postedFrom) {
            return fromSerial(head.blocks().find(view, head, serial), Run::lastSerial);
        }
        if (postings == null || serial < firstPosted || serial > lastPosted) {
            Hole below = Hole.upTo(view, head, serial);
            if (below != null && serial <= below.lastSerial()) {
                return List.of(below.run());
            }
            Hole above = Hole.above(view, head, serial);
            firstPosted = below == null ? 0 : below.lastSerial() + 1;
            lastPosted = above == null ? Long.MAX_VALUE : above.firstSerial() - 1;
            postings = new PostingSearch(view, head.postings(below, above));
        }
        List<Posting> found = fromSerial(postings.find(serial, down), Posting::lastSerial);
        int beyond =
                Iterables.indexOf(found, each -> each.firstSerial() < firstPosted || each.firstSerial() > lastPosted);
        if (beyond == 0) {
            throw notIndexed(head, serial);
        }
        return Lists.transform(beyond < 0 ? found : found.subList(0, beyond), PostingBody::decode);
    }

    /** The part of an ascending list that the cursor has yet to pass, in its direction. */
    private <T> List<T> fromSerial(List<T> found, ToLongFunction<T> lastSerial) {
        int at = Iterables.indexOf(found, each -> lastSerial.applyAsLong(each) >= serial);
        if (at < 0) {
            throw notIndexed(head, serial);
        }
        return down ? Lists.reverse(found.subList(0, at + 1)) : found.subList(at, found.size());
    }
}
