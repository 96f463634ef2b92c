package dev.skein.replication.shard.channel;

import dev.skein.replication.shard.index.Posting;
import dev.skein.replication.shard.index.PostingCursor;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.wire.ByteRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Run} that its {@link Posting} carries as bytes.
 *
 * <pre>
 * bytes, number of slices
 * per slice: section, ordinal, count, difference of shard serial, offset; unless that is 0, the rest of its place
 * details, if there are any
 * </pre>
 */
public final class PostingBody {

    private static final int SLICE_BYTES_MIN = 5;

    private PostingBody() {}

    /** The result is valid until the buffer is used again. */
    static Posting encode(Run run, SliceLocator locator, RowWriter body) {
        body.clear(Integer.MAX_VALUE);
        body.number(run.bytes()).number(run.slices().size());
        long shardSerial = 0;
        for (int i = 0; i < run.slices().size(); i++) {
            Slice slice = run.slices().get(i);
            writeSlice(body, slice, shardSerial, locator.locate(slice));
            shardSerial = slice.shardSerial();
        }
        run.details().write(body);
        return new Posting(
                run.firstSerial(),
                run.count(),
                run.index(),
                run.timeMillis(),
                new ByteRange(body.bytes(), 0, body.size()));
    }

    static Run decode(Posting posting) {
        RowReader body = new RowReader(posting.body().array(), posting.body().from());
        long bytes = body.number();
        Slice[] slices = new Slice[body.count(SLICE_BYTES_MIN)];
        long shardSerial = 0;
        for (int i = 0; i < slices.length; i++) {
            slices[i] = readSlice(body, shardSerial);
            shardSerial = slices[i].shardSerial();
        }
        MessageDetails details = body.position() < posting.body().to()
                ? MessageDetails.read(body, posting.body().to())
                : MessageDetails.NONE;
        return new Run(
                posting.firstSerial(),
                posting.index(),
                posting.timeMillis(),
                posting.count(),
                bytes,
                List.of(slices),
                details);
    }

    /** Of the run's bodies. */
    static long bytes(PostingCursor posting) {
        return posting.body().number();
    }

    /** The highest shard serial of the run's messages. */
    static long lastShardSerial(PostingCursor posting) {
        RowReader body = posting.body();
        body.skipNumbers(1);
        long first = 0;
        long last = 0;
        for (int left = body.count(); left > 0; left--) {
            body.skipNumbers(2);
            int count = body.count();
            first += body.number();
            last = Math.max(last, first + count - 1);
            if (left > 1) {
                place(body);
            }
        }
        return last;
    }

    /** Writes a slice with its shard serial as the difference from a base. */
    public static void writeSlice(RowWriter body, Slice slice, long base, Slice.@Nullable Place place) {
        body.number(slice.section())
                .number(slice.ordinal())
                .number(slice.count())
                .number(slice.shardSerial() - base);
        if (place == null) {
            body.number(0);
        } else {
            body.number(place.offset())
                    .number(place.firstBytes())
                    .number(place.moreBytes())
                    .number(place.producerOffset());
        }
    }

    public static Slice readSlice(RowReader body, long base) {
        return new Slice(body.count(), body.count(), body.count(), base + body.number(), place(body));
    }

    private static Slice.@Nullable Place place(RowReader body) {
        int offset = body.count();
        return offset == 0 ? null : new Slice.Place(offset, body.count(), body.count(), body.count());
    }
}
