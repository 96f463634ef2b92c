package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RoomClient;
import dev.skein.benchmarks.measure.Latencies;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** People who open rooms at a fixed rate. Each reads the newest page; its time counts from when it was due. */
final class RoomOpeners implements AutoCloseable {

    static final int PAGE_MESSAGES = 50;

    private static final int THREADS = 16;
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final RoomClient client;
    private final RoomPicker rooms;
    private final Acks pages = new Acks();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService readers = Executors.newFixedThreadPool(THREADS);

    RoomOpeners(RoomClient client, Shape shape) {
        this.client = client;
        this.rooms = RoomPicker.forReader(shape);
    }

    void start() {
        AtomicLong next = new AtomicLong(System.nanoTime());
        timer.scheduleAtFixedRate(
                () -> {
                    String room = rooms.get();
                    long dueNanos = next.getAndAdd(INTERVAL_NANOS);
                    readers.execute(() -> open(room, dueNanos));
                },
                0,
                INTERVAL_NANOS,
                TimeUnit.NANOSECONDS);
    }

    Acks pages() {
        return pages;
    }

    static Figures figures(Latencies pages) {
        return pages.isEmpty()
                ? Figures.none()
                : Figures.none().with(Figure.PAGE_P50_MS, pages.p50Ms()).with(Figure.PAGE_P99_MS, pages.p99Ms());
    }

    private void open(String room, long dueNanos) {
        try {
            client.readNewest(room, PAGE_MESSAGES).ifPresent(bytes -> pages.acked(dueNanos));
        } catch (IOException | RuntimeException failed) {
            pages.failed(dueNanos, failed);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        readers.shutdownNow();
    }
}
