package dev.skein.replication.shard.channel;

import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The index below feature level 7. Neighbouring runs of a channel, stored together:
 * a row for each run would be most of what applying to many channels costs. The block
 * that still grows is part of its channel's {@link ChannelHead}; a full one becomes a row of {@code Keys.RUNS}. In the row, index, time
 * and shard serial are differences to the run before. A block writes its row as it grows.
 */
public final class RunBlock extends RowWriter {

    /** More makes heads longer, which are stored time and again; fewer makes more rows. */
    private static final int RUNS_MAX = 16;

    private static final int BYTES_MAX = 1024;

    /** A slice is four numbers. */
    private static final int SLICE_BYTES_MIN = 4;

    /** Set in the count of a run whose slices are followed by {@link MessageDetails}. No count has this bit. */
    private static final long DETAILED = 1L << 31;

    private long firstSerial;
    private int runs;

    // Of the last run, which the next one is told by. Not the run itself: it would be kept for every channel.
    private long index;
    private long timeMillis;
    private long shardSerial;

    /**
     * An empty block.
     *
     * @param firstSerial that the first run will have
     */
    public RunBlock(long firstSerial) {
        super(0);
        this.firstSerial = firstSerial;
    }

    /** Begins the next block in the same memory: new memory would live just long enough to be copied by each collection. */
    void next(long nextSerial) {
        clear(2 * BYTES_MAX);
        firstSerial = nextSerial;
        runs = 0;
        index = 0;
        timeMillis = 0;
        shardSerial = 0;
    }

    public static RunBlock read(long firstSerial, byte[] row) {
        RunBlock block = new RunBlock(firstSerial);
        block.raw(row, 0, row.length);
        return block;
    }

    public static List<Run> runs(long firstSerial, byte[] row) {
        RowReader reader = new RowReader(row);
        List<Run> runs = new ArrayList<>(RUNS_MAX);
        Run before = start(firstSerial);
        while (reader.hasMore()) {
            before = run(reader, before);
            runs.add(before);
        }
        return runs;
    }

    public long firstSerial() {
        return firstSerial;
    }

    boolean isFull() {
        return runs >= RUNS_MAX || size() >= BYTES_MAX;
    }

    public void add(Run run) {
        if (runs == 0 && size() > 0) {
            // A block that was read is decoded only when it grows.
            List<Run> earlier = runs();
            next(firstSerial);
            earlier.forEach(this::add);
        }
        beginRun(
                run.index(),
                run.timeMillis(),
                countField(run.count(), run.details()),
                run.bytes(),
                run.slices().size());
        for (Slice slice : run.slices()) {
            slice(slice.section(), slice.ordinal(), slice.count(), slice.shardSerial());
        }
        run.details().write(this);
        shardSerial = run.lastShardSerial();
    }

    private static long countField(int messages, MessageDetails details) {
        return details.isEmpty() ? messages : messages | DETAILED;
    }

    /** Adds a run, see {@link Run}, whose slices and details must follow. */
    private void beginRun(long ofIndex, long ofTimeMillis, long countField, long bytes, int slices) {
        number(ofIndex - index)
                .number(ofTimeMillis - timeMillis)
                .number(countField)
                .number(bytes)
                .number(slices);
        index = ofIndex;
        timeMillis = ofTimeMillis;
        runs++;
    }

    /** Adds a slice of the last run, see {@link Slice}. */
    private void slice(long section, long ordinal, long messages, long ofShardSerial) {
        number(section).number(ordinal).number(messages).number(ofShardSerial - shardSerial);
        shardSerial = ofShardSerial;
    }

    List<Run> runs() {
        return runs(firstSerial, row());
    }

    public byte[] row() {
        return done();
    }

    /** Stands before the first run. */
    private static Run start(long firstSerial) {
        return new Run(firstSerial, 0, 0, 0, 0, List.of());
    }

    private static Run run(RowReader reader, Run before) {
        long index = before.index() + reader.number();
        long time = before.timeMillis() + reader.number();
        long countField = reader.number();
        if (countField >>> Integer.SIZE != 0) {
            throw reader.broken();
        }
        long bytes = reader.number();
        int size = reader.count(SLICE_BYTES_MIN);
        List<Slice> slices = new ArrayList<>(size);
        long shardSerial = before.lastShardSerial();
        for (int i = 0; i < size; i++) {
            Slice slice = new Slice(reader.count(), reader.count(), reader.count(), shardSerial + reader.number());
            slices.add(slice);
            shardSerial = slice.shardSerial();
        }
        MessageDetails details = (countField & DETAILED) == 0 ? MessageDetails.NONE : MessageDetails.read(reader);
        return new Run(before.lastSerial() + 1, index, time, (int) (countField & ~DETAILED), bytes, slices, details);
    }
}
