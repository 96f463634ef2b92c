package dev.skein.benchmarks.chat;

import dev.skein.benchmarks.measure.Latencies;
import dev.skein.benchmarks.measure.LatencyRecorder;
import dev.skein.benchmarks.measure.Usage;
import dev.skein.benchmarks.measure.UsageMeter;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Lets all workers repeat one operation, so that the servers' CPU time is that operation's. Used by one thread. */
final class ClosedLoop {
    private final ChatRooms rooms;
    private final ChatSystem system;

    /** The number of each worker's next turn, by interface and operation. */
    private final Map<String, long[]> nextTurns = new HashMap<>();

    ClosedLoop(ChatRooms rooms, ChatSystem system) {
        this.rooms = rooms;
        this.system = system;
    }

    /** @throws IOException if any request fails */
    ChatRow run(Caller caller, Operation operation, Duration length) throws IOException, InterruptedException {
        Caller.Call call = Objects.requireNonNull(caller.calls().get(operation));
        long[] turns = nextTurns.computeIfAbsent(caller.name() + operation, _ -> new long[ChatRooms.WORKERS]);
        LatencyRecorder latencies = new LatencyRecorder();
        latencies.openForAnswers();
        UsageMeter meter = UsageMeter.start(system.pids());
        long end = System.nanoTime() + length.toNanos();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Long>> workers = IntStream.range(0, ChatRooms.WORKERS)
                    .mapToObj(worker -> threads.submit(
                            () -> repeat(call, new Turn(rooms, operation, worker, turns[worker]), end, latencies)))
                    .toList();
            for (int worker = 0; worker < turns.length; worker++) {
                turns[worker] = workers.get(worker).get();
            }
        } catch (ExecutionException failed) {
            throw new IOException(caller.name() + ", " + operation.words + ": " + failed.getCause(), failed);
        }
        Usage usage = meter.read();
        Latencies all = latencies.take();
        return new ChatRow(
                rooms.quiet(),
                operation.words,
                caller.name(),
                all.count() / usage.seconds(),
                usage.serverCpuSeconds() * 1e6 / all.count(),
                all.p99Ms());
    }

    /** Returns the number of the worker's next turn. */
    private long repeat(Caller.Call call, Turn first, long endNanos, LatencyRecorder latencies) throws Exception {
        long number = first.number();
        for (long start = System.nanoTime(); start - endNanos < 0; start = System.nanoTime()) {
            call.run(new Turn(rooms, first.operation(), first.worker(), number++));
            latencies.record(start, System.nanoTime());
        }
        return number;
    }
}
