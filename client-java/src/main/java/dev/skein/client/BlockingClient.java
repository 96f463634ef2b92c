package dev.skein.client;

import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * The client's requests for threads that may wait. Each call waits until its own timeout has passed at the latest, and throws
 * {@link SkeinException}. An interrupt ends the waiting, not the request. Never call it where futures are completed: in a stage that hangs on one, or in a listener
 * that runs on an executor of the application's own.
 */
public final class BlockingClient {

    private final SkeinClient client;

    /** A view of a client. */
    public BlockingClient(SkeinClient client) {
        this.client = client;
    }

    /** Publishes one message. */
    public Receipt publish(String channel, OutgoingMessage message) {
        return await(client.publish(channel, message));
    }

    /** Publishes one message. */
    public Receipt publish(String channel, OutgoingMessage message, PublishOptions options) {
        return await(client.publish(channel, message, options));
    }

    /** Publishes messages to one channel, in this order. */
    public List<Receipt> publish(String channel, List<OutgoingMessage> messages, PublishOptions options) {
        return await(client.publish(channel, messages, options));
    }

    /** Waits until every earlier publish of the client has succeeded or failed. */
    public void flush() {
        await(client.flush());
    }

    /** Reads a page of a channel's history. */
    public HistoryPage history(HistoryQuery query) {
        return await(client.history(query));
    }

    /** A channel's present extent. */
    public ChannelExtent describeChannel(String channel) {
        return await(client.describeChannel(channel));
    }

    /** Where this client would be sent now. */
    public Routes routes() {
        return await(client.routes());
    }

    /**
     * Waits for any future of this client.
     *
     * @throws SkeinException when it failed, or when this thread was interrupted (the outcome is unknown then)
     */
    public static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SkeinException(Reason.OUTCOME_UNKNOWN, "interrupted while waiting for an answer", true);
        } catch (CancellationException cancelled) {
            throw new SkeinException(Reason.OUTCOME_UNKNOWN, "cancelled while waiting for an answer", true);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof SkeinException known) {
                throw known.rethrown();
            }
            SkeinException unexpected = new SkeinException(Reason.INTERNAL, String.valueOf(failed.getCause()), true);
            unexpected.initCause(failed.getCause());
            throw unexpected;
        }
    }

    /** See {@link SkeinClient#foldedHistory}. */
    public FoldedPage foldedHistory(FoldedQuery query) {
        return await(client.foldedHistory(query));
    }

    /** See {@link SkeinClient#unread}. */
    public List<Unread> unread(String user, List<String> channels) {
        return await(client.unread(user, channels));
    }

    /** See {@link SkeinClient#rooms}. */
    public BlockingRooms rooms() {
        return new BlockingRooms(client.rooms());
    }
}
