package dev.skein.systemtests.model.nodes;

import static dev.skein.systemtests.model.nodes.Mismatch.expect;

import dev.skein.client.Reason;
import dev.skein.client.SkeinException;
import dev.skein.core.testing.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Waits for the cluster. The model checks safety and eventual progress, so the only time limit is a generous one. */
public final class Calls {

    public static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("skein.model.timeout", 60));

    private Calls() {}

    /** The result of a call; throws the call's own exception. */
    public static <T> T await(Future<T> call) {
        try {
            return call.get(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof AssertionError late) {
                throw late;
            }
            throw failed.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(failed.getCause());
        } catch (TimeoutException late) {
            throw new IllegalStateException("a call did not end", late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    /** Repeats a call while a node is unavailable or refuses it. A {@link Mismatch} ends it at once. */
    public static <T> T retry(Callable<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        eventually(() -> {
            try {
                result.complete(call.call());
            } catch (Mismatch mismatch) {
                result.completeExceptionally(mismatch);
            }
        });
        return await(result);
    }

    /** Repeats a change until it succeeds, or until a refusal shows that an earlier attempt has. */
    public static void change(Supplier<Future<?>> call, Reason... alreadyDone) {
        AtomicBoolean repeated = new AtomicBoolean();
        eventually(() -> {
            try {
                await(call.get());
            } catch (SkeinException refused) {
                if (!List.of(alreadyDone).contains(refused.reason())) {
                    repeated.set(true);
                    throw refused;
                }
                expect(repeated.get(), "first attempt", refused, "a success");
            }
        });
    }

    /** Waits for an effect that the cluster produces in the background. */
    public static void eventually(Eventually.Assertion assertion) {
        Eventually.eventually(TIMEOUT, assertion);
    }
}
