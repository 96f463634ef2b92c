package dev.skein.client.internal.rooms;

import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.RoomListListener;
import dev.skein.client.RoomListWatch;
import dev.skein.client.RoomQuery;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.stream.ReopeningStream;
import dev.skein.client.internal.stream.ReopeningStreams;
import dev.skein.proto.client.v1.RoomListUpdate;
import dev.skein.proto.client.v1.RoomsGrpc;
import dev.skein.proto.client.v1.WatchRoomsRequest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One watched list of rooms. It asks for an update only when the listener has returned from the last, so the server
 * merges changes for a slow listener.
 */
final class RoomListStream extends ReopeningStream<WatchRoomsRequest, RoomListUpdate> implements RoomListWatch {

    private final WatchRoomsRequest request;
    private final RoomListListener listener;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private volatile boolean silenced;
    private boolean inListener;

    RoomListStream(WatchRoomsRequest request, RoomListListener listener, ReopeningStreams streams) {
        super(RoomsGrpc.getWatchRoomsMethod(), streams);
        this.request = request;
        this.listener = listener;
    }

    @Override
    public void close() {
        silenced = true;
        context.loop().execute(() -> end(Optional.empty()));
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    @Override
    protected void ended(Optional<SkeinException> cause) {
        context.callbacks()
                .execute(() -> cause.ifPresentOrElse(ended::completeExceptionally, () -> ended.complete(null)));
    }

    @Override
    protected WatchRoomsRequest request() {
        return request;
    }

    @Override
    protected boolean hasRoom() {
        return !inListener;
    }

    @Override
    protected void receive(RoomListUpdate update) {
        inListener = true;
        context.listeners().execute(() -> {
            tell(update);
            context.loop().execute(() -> {
                inListener = false;
                pull();
            });
        });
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
            var cause = new SkeinException(Reason.LISTENER_FAILED, failure.toString(), RetryAdvice.NEVER, Map.of());
            context.loop().execute(() -> end(Optional.of(cause)));
        }
    }
}
