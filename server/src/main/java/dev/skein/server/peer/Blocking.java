package dev.skein.server.peer;

import io.grpc.Context;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/**
 * Runs an operator's call on a virtual thread, where it may wait for other nodes. The work sees the call's gRPC context.
 * Reads of the store belong on a pool: a native call would hold one of the few carrier threads.
 */
public final class Blocking {

    private static final ThreadFactory THREADS =
            Thread.ofVirtual().name("skein-call").factory();
    private static final Executor EXECUTOR =
            Context.currentContextExecutor(task -> THREADS.newThread(task).start());

    private Blocking() {}

    public static <T> CompletableFuture<T> supply(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, EXECUTOR);
    }

    public static CompletableFuture<Void> run(Runnable work) {
        return CompletableFuture.runAsync(work, EXECUTOR);
    }
}
