package dev.skein.benchmarks.peers;

import dev.skein.benchmarks.harness.RoomClient;
import dev.skein.benchmarks.harness.TargetClient.AckListener;
import dev.skein.benchmarks.harness.TargetClient.From;
import dev.skein.benchmarks.harness.TargetClient.Receiver;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.PublishOptions;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.support.NatsJetStreamConstants;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** NATS' own Java client: asynchronous JetStream publishes, ordered push consumers. */
final class NatsTargetClient implements RoomClient {

    private final Connection connection;
    private final JetStream streams;
    private final int shards;

    NatsTargetClient(Connection connection, int shards) throws IOException {
        this.connection = connection;
        this.streams = connection.jetStream();
        this.shards = shards;
    }

    static String stream(int shard) {
        return "bench-" + shard;
    }

    static int shardOf(String channel, int shards) {
        return Math.floorMod(channel.hashCode() * 0x9E3779B1 >>> 8, shards);
    }

    private static String subject(String channel, int shards) {
        return "bench." + shardOf(channel, shards) + "." + channel;
    }

    @Override
    public Outlet outlet(String channel) {
        String subject = subject(channel, shards);
        return (payload, token, listener) ->
                streams.publishAsync(subject, payload).whenComplete((ack, failure) -> listener.ended(token, failure));
    }

    @Override
    public void publish(String channel, String id, byte[] payload, long token, AckListener listener) {
        PublishOptions options = PublishOptions.builder().messageId(id).build();
        streams.publishAsync(subject(channel, shards), payload, options)
                .whenComplete((ack, failure) -> listener.ended(token, failure));
    }

    @Override
    public OptionalLong readNewest(String channel, int messages) throws IOException {
        try {
            return OptionalLong.of(connection
                    .jetStreamManagement()
                    .getLastMessage(stream(shardOf(channel, shards)), subject(channel, shards))
                    .getData()
                    .length);
        } catch (JetStreamApiException refused) {
            if (refused.getApiErrorCode() == NatsJetStreamConstants.JS_NO_MESSAGE_FOUND_ERR) {
                return OptionalLong.of(0);
            }
            throw new IOException("cannot read " + channel, refused);
        }
    }

    @Override
    public String shortfall() {
        return "a page is only the subject's last message";
    }

    @Override
    public AutoCloseable subscribe(List<String> channels, From from, Receiver receiver) throws IOException {
        return consume(
                channels.stream().map(channel -> subject(channel, shards)).toList(), from, receiver);
    }

    @Override
    public AutoCloseable subscribeToAll(Receiver receiver) throws IOException {
        return consume(
                IntStream.range(0, shards)
                        .mapToObj(shard -> "bench." + shard + ".>")
                        .toList(),
                From.BEGINNING,
                receiver);
    }

    private AutoCloseable consume(List<String> subjects, From from, Receiver receiver) throws IOException {
        ConsumerConfiguration consumer = ConsumerConfiguration.builder()
                .deliverPolicy(from == From.BEGINNING ? DeliverPolicy.All : DeliverPolicy.New)
                .build();
        PushSubscribeOptions options = PushSubscribeOptions.builder()
                .ordered(true)
                .configuration(consumer)
                .build();
        Dispatcher dispatcher = connection.createDispatcher();
        try {
            for (String subject : subjects) {
                streams.subscribe(
                        subject,
                        dispatcher,
                        message -> receiver.received(ByteBuffer.wrap(message.getData())),
                        false,
                        options);
            }
            connection.flush(Duration.ofSeconds(10));
        } catch (JetStreamApiException | TimeoutException e) {
            throw new IOException("can't subscribe", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while subscribing", e);
        }
        return () -> connection.closeDispatcher(dispatcher);
    }

    @Override
    public void close() {
        close(connection);
    }

    static void close(Connection connection) {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
