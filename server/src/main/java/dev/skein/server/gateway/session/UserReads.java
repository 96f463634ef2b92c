package dev.skein.server.gateway.session;

import dev.skein.server.access.Caller;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Turns;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Runs a session's reads. Encoding responses keeps the event loops busy, so all of a user's sessions together read no
 * more at once than one may, and respond in the user's time slices. Used on the session's loop.
 *
 * @param closed whether the session has ended. A read that has not begun by then fails
 */
record UserReads(EdgeParts parts, Loop loop, SessionCredential credential, BooleanSupplier closed) {

    /** @param respond gets the result or the failure, as from {@link CompletableFuture#whenComplete} */
    <T> void run(Supplier<CompletableFuture<T>> read, BiConsumer<T, Throwable> respond) {
        long share = Caller.shareOf(credential.caller());
        if (share == Caller.SERVICE_SHARE) {
            respondInSlice(read.get(), share, respond);
            return;
        }
        Turns<Long>.Turn turn = parts.readTurns().of(share, loop);
        turn.begin(() -> {
            CompletableFuture<T> begun = closed.getAsBoolean()
                    ? CompletableFuture.failedFuture(new CancellationException("the session has ended"))
                    : CompletableFuture.completedFuture(read).thenCompose(Supplier::get);
            respondInSlice(begun, share, (result, failure) -> {
                turn.end();
                respond.accept(result, failure);
            });
        });
    }

    private <T> void respondInSlice(CompletableFuture<T> read, long share, BiConsumer<T, Throwable> respond) {
        var _ = read.whenComplete((result, failure) ->
                loop.execute(() -> parts.runInSlice(loop, share, () -> respond.accept(result, failure))));
    }
}
