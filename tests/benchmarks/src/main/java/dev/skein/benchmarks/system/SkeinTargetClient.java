package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.RoomClient;
import dev.skein.benchmarks.harness.TargetClient.AckListener;
import dev.skein.benchmarks.harness.TargetClient.From;
import dev.skein.benchmarks.harness.TargetClient.Receiver;
import dev.skein.client.BlockingClient;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PatternSubscription;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Subscription;
import dev.skein.client.SubscriptionListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** The public Java client, used as an application would use it. */
final class SkeinTargetClient implements RoomClient {

    /** A reader that wants to be fast gives the server room. */
    private static final int BUFFERED_MESSAGES = 8_192;

    private final SkeinClient client;

    /** The payload that came last and its message: a saturating load sends the same one all the time. */
    private volatile Prepared last = new Prepared(new byte[0], OutgoingMessage.of(new byte[0]));

    private record Prepared(byte[] payload, OutgoingMessage message) {}

    SkeinTargetClient(SkeinClient client) {
        this.client = client;
    }

    @Override
    public Outlet outlet(String channel) {
        String name = name(channel);
        return (payload, token, listener) -> client.publish(name, message(payload))
                .whenComplete((receipt, failure) -> listener.ended(token, failure));
    }

    private OutgoingMessage message(byte[] payload) {
        Prepared prepared = last;
        if (prepared.payload() != payload) {
            prepared = new Prepared(payload, OutgoingMessage.of(payload));
            last = prepared;
        }
        return prepared.message();
    }

    @Override
    public void publish(String channel, String id, byte[] payload, long token, AckListener listener) {
        client.publish(name(channel), message(payload).withMessageId(id))
                .whenComplete((receipt, failure) -> listener.ended(token, failure));
    }

    @Override
    public OptionalLong readNewest(String channel, int messages) {
        HistoryQuery query = HistoryQuery.newestFirst(name(channel)).withLimit(messages);
        return OptionalLong.of(client.blocking().history(query).messages().stream()
                .mapToLong(message -> message.payload().size())
                .sum());
    }

    @Override
    public AutoCloseable subscribe(List<String> channels, From from, Receiver receiver) throws IOException {
        SubscriptionListener listener = event -> {
            if (event instanceof Message message) {
                receiver.received(message.payload().asReadOnlyBuffer());
            }
        };
        SubscribeOptions start =
                from == From.BEGINNING ? SubscribeOptions.fromSerial(1) : SubscribeOptions.fromLatest();
        SubscribeOptions options = start.withBufferedMessages(
                Math.max(SubscribeOptions.BUFFERED_MESSAGES_DEFAULT, BUFFERED_MESSAGES / channels.size()));
        List<Subscription> subscriptions = new ArrayList<>();
        for (String channel : channels) {
            subscriptions.add(client.subscribe(name(channel), options, listener));
        }
        for (Subscription subscription : subscriptions) {
            awaitStart(subscription);
        }
        return () -> subscriptions.forEach(Subscription::close);
    }

    @Override
    public AutoCloseable subscribeToAll(Receiver receiver) {
        PatternSubscription subscription = client.subscribePattern(
                name("*"),
                SubscribeOptions.fromEarliest().withBufferedMessages(BUFFERED_MESSAGES),
                message -> receiver.received(message.payload().asReadOnlyBuffer()));
        BlockingClient.await(subscription.started());
        return subscription;
    }

    private static void awaitStart(Subscription subscription) throws IOException {
        try {
            BlockingClient.await(subscription.started());
        } catch (SkeinException refused) {
            throw new IOException("can't subscribe to " + subscription.channel(), refused);
        }
    }

    private static String name(String channel) {
        return SkeinTarget.NAMESPACE + ":" + channel;
    }

    @Override
    public void close() {
        client.close();
    }
}
