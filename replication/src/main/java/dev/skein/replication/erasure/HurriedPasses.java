package dev.skein.replication.erasure;

import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.PendingErasure;
import dev.skein.proto.replication.v1.EraseOnNodeRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The passes that callers wait for, by request. Forgetting one is harmless: the caller's next request starts it again,
 * and the scheduled passes do the same work. Thread-safe.
 */
final class HurriedPasses {

    static final int PASSES_MAX = 256;

    /** A pass that nobody asks about for this long is forgotten. */
    static final long UNASKED_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final TimeSource time;

    /** The one that was asked about longest ago comes first. */
    private final Map<EraseOnNodeRequest, Asked> passes = new LinkedHashMap<>();

    private record Asked(ErasurePass pass, long nanos) {}

    HurriedPasses(TimeSource time) {
        this.time = time;
    }

    /** What is not finished of a request's pass, which is created if it is new. */
    synchronized List<PendingErasure> poll(EraseOnNodeRequest request, Supplier<ErasurePass> create) {
        Asked known = passes.remove(request);
        if (passes.size() >= PASSES_MAX && !forgetOneFinished()) {
            return List.of(ErasurePass.ofNode("busy with " + PASSES_MAX + " other erasures"));
        }
        ErasurePass pass = known == null ? create.get() : known.pass();
        passes.put(request, new Asked(pass, time.nanoTime()));
        return pass.pending();
    }

    private boolean forgetOneFinished() {
        return passes.values().stream()
                .filter(asked -> asked.pass().isDone())
                .findFirst()
                .map(passes.values()::remove)
                .orElse(false);
    }

    synchronized List<ErasurePass> unfinished() {
        long now = time.nanoTime();
        passes.values().removeIf(asked -> now - asked.nanos() > UNASKED_NANOS_MAX);
        return passes.values().stream()
                .map(Asked::pass)
                .filter(pass -> !pass.isDone())
                .toList();
    }
}
