package dev.skein.client;

import dev.skein.client.admin.Admin;
import dev.skein.client.erasure.Erasure;
import dev.skein.client.groups.Groups;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/**
 * A client of one Skein cluster. Make one per application and share it; it is thread-safe and owns one session, which it re-opens
 * elsewhere when it breaks. Nothing blocks except {@link #close}.
 *
 * <p>Channels are written {@code namespace:name}; a name without a colon belongs to the namespace {@code default}.
 *
 * <p>Bad arguments throw {@link IllegalArgumentException} at once, with the text {@code name: value (expected: ...)}. Everything else
 * fails the returned future with a {@link SkeinException}.
 */
public interface SkeinClient extends AutoCloseable {

    /** Starts the description of a client. */
    static SkeinClientBuilder builder() {
        return new SkeinClientBuilder();
    }

    /**
     * Publishes one message. Messages of one client to one channel take effect in the order of the calls; those to different channels may overtake each other until they
     * are acknowledged.
     */
    default CompletableFuture<Receipt> publish(String channel, OutgoingMessage message) {
        return publish(channel, message, PublishOptions.defaults());
    }

    /** Publishes one message. */
    CompletableFuture<Receipt> publish(String channel, OutgoingMessage message, PublishOptions options);

    /**
     * Publishes messages to one channel, in this order.
     *
     * @return one receipt per message, once a quorum that meets the namespace's survival goal has them. Fails with {@link
     *     SkeinException}; when that says {@link SkeinException#outcomeUnknown}, the messages may still appear
     */
    CompletableFuture<List<Receipt>> publish(String channel, List<OutgoingMessage> messages, PublishOptions options);

    /**
     * Completes when every publish made before this call has succeeded or failed, which takes at most their timeouts.
     * A failed publish does not fail the flush: each publish reports through its own future.
     */
    CompletableFuture<Void> flush();

    /**
     * Follows a channel. The subscription outlives lost connections; it ends only when it is closed or the server refuses it for a
     * reason that a retry can't mend.
     *
     * @param listener called on the callback executor, one event at a time, in order
     */
    Subscription subscribe(String channel, SubscribeOptions options, SubscriptionListener listener);

    /**
     * Follows a channel with a large audience. Messages, edits, appends and deletions arrive as usual. Reactions arrive
     * as totals a few times a second, and other users' read markers not at all. In a namespace without changes, it
     * is an ordinary subscription.
     *
     * @param options without explicit demand
     */
    Subscription subscribeSummarised(
            String channel, SubscribeOptions options, SummaryOptions summaries, SummaryListener listener);

    /**
     * Follows a channel as a {@code Flow.Publisher}. Each subscriber gets its own subscription, started with the same options and
     * driven by the subscriber's own demand. A refused subscription arrives as {@code onError}.
     */
    Flow.Publisher<SubscriptionEvent> publisher(String channel, SubscribeOptions options);

    /**
     * Follows every channel that matches a pattern, including channels that are created later. Ephemeral messages are
     * left out. The subscription outlives lost connections.
     *
     * @param pattern {@code namespace:prefix*}, {@code namespace:*} or {@code namespace:name}
     * @param options it can start at the latest or the earliest message, at a time, or at a pattern's resume token
     */
    PatternSubscription subscribePattern(String pattern, SubscribeOptions options, PatternListener listener);

    /**
     * Joins a consumer group as a worker. A message is acknowledged when the handler returns, and rejected when it
     * throws. Delivery is at least once.
     *
     * <pre>{@code
     * Worker worker = client.consume("archive", 8, delivery -> archive.store(delivery.message()));
     * }</pre>
     *
     * @param concurrency the most handler calls at a time
     */
    default Worker consume(String group, int concurrency, DeliveryHandler handler) {
        return consume(group, ConsumeOptions.concurrency(concurrency), handler);
    }

    /** Joins a consumer group as a worker. */
    Worker consume(String group, ConsumeOptions options, DeliveryHandler handler);

    /** Creating and operating consumer groups and webhooks. */
    Groups groups();

    /** Reads a page of a channel's history. */
    CompletableFuture<HistoryPage> history(HistoryQuery query);

    /** Reads messages with their {@link Change}s applied, each once and in its original place. */
    CompletableFuture<FoldedPage> foldedHistory(FoldedQuery query);

    /**
     * Counts a user's unread messages in up to 1,000 channels of namespaces with changes.
     *
     * @param user empty: the token's user. Only a service may name another
     * @return in the order of the channels
     */
    CompletableFuture<List<Unread>> unread(String user, List<String> channels);

    /** Rooms with participants, and a user's list of them. */
    Rooms rooms();

    /** A channel's present extent. */
    CompletableFuture<ChannelExtent> describeChannel(String channel);

    /** Who is in a channel: this client, and others. */
    ChannelPresence presence(String channel);

    /** The same operations, waiting for their results. */
    BlockingClient blocking();

    /** Operating the cluster, through the node this client is attached to or any other that answers. */
    Admin admin();

    /**
     * Operating the cluster through one particular node.
     *
     * @param endpoint {@code host:port} of the node's client address
     */
    Admin adminAt(String endpoint);

    /** Deleting and purging messages. */
    Deletions deletions();

    /** Waiting until deleted data has left the files of every node. */
    Erasure erasure();

    /** Where this client would be sent now, best first. */
    CompletableFuture<Routes> routes();

    /**
     * Reports attaching and detaching from now on; when the client is attached already, the listener is told so first.
     *
     * @return closes to stop the reports
     */
    AutoCloseable onConnection(ConnectionListener listener);

    /**
     * Replaces the present session, by one at another node where there is one. Publishes and subscriptions go on, and
     * use the old session until the new one serves. Calls during that move, and for two seconds after it, do nothing.
     */
    void reattach();

    /** Counters and the present state. */
    ClientStats stats();

    /**
     * Closes the client. Workers are {@linkplain Worker#stop stopped} first, and get up to {@link
     * SkeinClientBuilder#closeTimeout} to finish.
     *
     * <p>New publishes are then refused, and those in flight get up to {@link
     * SkeinClientBuilder#closeTimeout} to finish; an interrupt ends that wait. Then subscriptions end with {@link
     * Closed}, and every future that is still open fails with {@link Reason#CLIENT_CLOSED}.
     */
    @Override
    void close();
}
