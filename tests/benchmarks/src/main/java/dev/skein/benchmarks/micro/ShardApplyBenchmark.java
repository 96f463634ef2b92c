package dev.skein.benchmarks.micro;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Applies entries of {@link #MESSAGES} messages to a shard on RocksDB: reading the entry, the check of the producer's sequences, serials, the index, and
 * the hand-over to a follower of one channel. Time is for one message; the sections' bytes are put together in it too, a copy.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(1)
public class ShardApplyBenchmark {

    private static final int MESSAGES = 1_000;

    @Param({"100", "1024"})
    private int payloadBytes;

    @Param({"1", "100"})
    private int messagesPerSection;

    @Param({"1", "1000"})
    private int channels;

    /** Whether sections carry producer and sequence. */
    @Param({"true", "false"})
    private boolean producers;

    /** Entries go to them in turn. Several with thousands of channels each are as a node has them: what a message needs of its channel isn't in the processor's caches. */
    @Param("1")
    private int shards;

    private BenchStore store;
    private final List<BenchShard> all = new ArrayList<>();
    private final List<SectionMaker> makers = new ArrayList<>();
    private int turn;

    /** Opens empty shards. */
    @Setup(Level.Iteration)
    public void open(Blackhole sink) throws IOException {
        store = new BenchStore();
        for (int i = 0; i < shards; i++) {
            BenchShard shard = store.shard();
            shard.follow("bench:c0", sink);
            all.add(shard);
            makers.add(new SectionMaker(payloadBytes, messagesPerSection, channels, producers));
        }
    }

    /** Removes them. */
    @TearDown(Level.Iteration)
    public void close() throws IOException {
        all.clear();
        makers.clear();
        store.close();
    }

    /** One entry, one batch. */
    @Benchmark
    @OperationsPerInvocation(MESSAGES)
    public Object apply() {
        turn = (turn + 1) % shards;
        SectionMaker maker = makers.get(turn);
        List<ByteString> sections = new ArrayList<>();
        for (int i = 0; i < MESSAGES; i += messagesPerSection) {
            sections.add(maker.section());
        }
        return all.get(turn).apply(SectionMaker.entry(System.currentTimeMillis(), sections));
    }
}
