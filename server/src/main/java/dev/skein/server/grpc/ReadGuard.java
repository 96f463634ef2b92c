package dev.skein.server.grpc;

import dev.skein.proto.error.v1.Error;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.Caller;
import dev.skein.server.access.PartialRead;
import dev.skein.server.messaging.publish.PublishMetrics;
import dev.skein.server.runtime.loop.Loops;
import io.grpc.Context;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts a unary read once the credential and the subscribe hook allow it. Call it in the gRPC handler. */
record ReadGuard(Loops loops, PublishMetrics metrics) {

    /** Fails with a {@link ReplicationException} if the read is denied. It may start on an event loop. */
    <T> CompletableFuture<T> read(
            PartialRead<Error> channels,
            boolean content,
            Function<Caller, @Nullable Error> check,
            Supplier<CompletableFuture<T>> read) {
        Caller caller = Caller.ofCall();
        if (caller == null) {
            return CompletableFuture.completedFuture(read).thenCompose(Supplier::get);
        }
        CompletableFuture<@Nullable Error> decision = caller.rights()
                .approveRead(channels, content, loops.here(caller.hashCode()), () -> check.apply(caller));
        if (!decision.isDone()) {
            Context.current().addListener(ended -> decision.cancel(false), Runnable::run);
        }
        return decision.thenCompose(denied -> {
            if (denied == null) {
                return read.get();
            }
            metrics.rejected(denied.getReason());
            throw new ReplicationException(denied);
        });
    }
}
