package dev.skein.server.messaging.fanout;

import dev.skein.server.runtime.loop.Loop;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A ring, and the subscriptions that wait for it. Thread-safe. */
final class TailView {
    private final TailRing ring;

    /** Of the loops that have had subscriptions. */
    private final Map<Loop, TailReaders> readers = new ConcurrentHashMap<>();

    TailView(TailRing ring) {
        this.ring = ring;
    }

    TailRing ring() {
        return ring;
    }

    /** Where the subscriptions of a loop wait. Whoever has it before looking at the ring misses no change. */
    TailReaders readers(Loop of) {
        return readers.computeIfAbsent(of, TailReaders::new);
    }

    /** See {@link TailReaders#deliver}. */
    Stream<CompletableFuture<Void>> deliver() {
        return readers.values().stream().map(TailReaders::deliver);
    }

    void wake() {
        readers.values().forEach(TailReaders::wake);
    }
}
