package dev.skein.cli.messages;

import dev.skein.client.ConnectionEvent;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** What the commands that run until interrupted have in common: a timeout for their start, and an orderly exit. */
final class Following implements AutoCloseable {
    private final CountDownLatch done = new CountDownLatch(1);
    private volatile String lastFailure = "no node has responded";

    /** Remembers the client's connection failures, to explain a start that times out. */
    void watch(SkeinClient client) {
        client.onConnection(event -> lastFailure = switch (event) {
            case ConnectionEvent.Disconnected gone ->
                gone.endpoint() + ": " + gone.cause().getMessage();
            case ConnectionEvent.Connected _ ->
                "connected, but the cluster has not responded; check it with `skein status`";
        });
    }

    /** On SIGINT or SIGTERM, runs {@code stop} and delays the exit until {@link #close}, at most for the timeout. */
    void onInterrupt(Runnable stop, Duration timeout) {
        Runnable hook = () -> {
            stop.run();
            try {
                done.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException again) {
                Thread.currentThread().interrupt();
            }
        };
        Runtime.getRuntime().addShutdownHook(new Thread(hook, "skein-interrupted"));
    }

    /** Throws only on a timeout. A refusal is left to the caller, who learns of it at the end. */
    void awaitStart(CompletableFuture<?> started, String verb, Duration timeout) {
        try {
            started.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof TimeoutException) {
                String text = "not " + verb + " within " + timeout.toMillis() + " ms; " + lastFailure;
                throw new SkeinException(Reason.DEADLINE, text, false);
            }
        }
    }

    @Override
    public void close() {
        done.countDown();
    }
}
