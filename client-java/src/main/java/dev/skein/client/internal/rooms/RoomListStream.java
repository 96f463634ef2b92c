package dev.skein.client.internal.rooms;

import com.google.common.util.concurrent.MoreExecutors;
import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.RoomListListener;
import dev.skein.client.RoomListWatch;
import dev.skein.client.RoomQuery;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.core.Failures;
import dev.skein.client.internal.core.Timers;
import dev.skein.client.internal.pattern.PatternContext;
import dev.skein.core.Backoff;
import dev.skein.proto.client.v1.RoomListUpdate;
import dev.skein.proto.client.v1.RoomsGrpc;
import dev.skein.proto.client.v1.WatchRoomsRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one watch open on the session's connection, whose heartbeat covers it. It asks for an update only when the
 * listener has returned from the last, so the server merges changes for a slow listener. It belongs to the loop.
 */
final class RoomListStream implements RoomListWatch {

    private final WatchRoomsRequest request;
    private final RoomListListener listener;
    private final PatternContext context;
    private final Consumer<RoomListStream> onEnded;
    private final Executor inOrder;
    private final Backoff backoff;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private @Nullable Channel connection;
    private @Nullable Call call;
    private Timers.@Nullable Timer retry;
    private volatile boolean silenced;
    private boolean over;

    RoomListStream(
            WatchRoomsRequest request,
            RoomListListener listener,
            PatternContext context,
            Consumer<RoomListStream> onEnded) {
        this.request = request;
        this.listener = listener;
        this.context = context;
        this.onEnded = onEnded;
        this.inOrder = MoreExecutors.newSequentialExecutor(context.listeners());
        this.backoff = Backoff.withEqualJitter(Duration.ofMillis(50), Duration.ofSeconds(2), context.random());
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    @Override
    public void close() {
        silenced = true;
        context.loop().execute(() -> end(null));
    }

    void moveTo(@Nullable Channel session) {
        connection = session;
        open();
    }

    void end(@Nullable SkeinException cause) {
        if (!over) {
            over = true;
            cancel();
            onEnded.accept(this);
            context.callbacks()
                    .execute(cause == null ? () -> ended.complete(null) : () -> ended.completeExceptionally(cause));
        }
    }

    private void open() {
        cancel();
        if (connection != null && !over) {
            call = new Call(connection);
            call.stream.start(call, new Metadata());
            call.stream.sendMessage(request);
            call.stream.halfClose();
            call.stream.request(1);
        }
    }

    private void cancel() {
        if (retry != null) {
            retry.cancel();
            retry = null;
        }
        if (call != null) {
            call.stream.cancel("the client leaves this stream", null);
            call = null;
        }
    }

    private void tell(RoomListUpdate update) {
        RoomQuery pages = new RoomQuery(request.getNamespace(), "", request.getLimit(), true);
        try {
            if (!silenced) {
                listener.updated(new dev.skein.client.RoomListUpdate(
                        update.getReset(),
                        RoomResults.listed(update.getRoomsList()),
                        update.getRemovedList(),
                        RoomResults.next(pages, update.getNext()),
                        update.getPartial()));
            }
        } catch (Throwable failure) {
            silenced = true;
            context.loop()
                    .execute(() -> end(new SkeinException(
                            Reason.LISTENER_FAILED, failure.toString(), RetryAdvice.NEVER, Map.of())));
        }
    }

    private final class Call extends ClientCall.Listener<RoomListUpdate> {

        private final ClientCall<WatchRoomsRequest, RoomListUpdate> stream;

        Call(Channel channel) {
            this.stream = channel.newCall(RoomsGrpc.getWatchRoomsMethod(), CallOptions.DEFAULT);
        }

        @Override
        public void onMessage(RoomListUpdate update) {
            whileCurrent(() -> {
                backoff.reset();
                inOrder.execute(() -> {
                    tell(update);
                    whileCurrent(() -> stream.request(1));
                });
            });
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            whileCurrent(() -> {
                call = null;
                SkeinException cause = Failures.ofStream(status, trailers);
                if (cause.advice() == RetryAdvice.NEVER) {
                    end(cause);
                } else {
                    retry = context.timers().in(backoff.next(), RoomListStream.this::open);
                }
            });
        }

        private void whileCurrent(Runnable task) {
            context.loop().execute(() -> {
                if (call == this) {
                    task.run();
                }
            });
        }
    }
}
