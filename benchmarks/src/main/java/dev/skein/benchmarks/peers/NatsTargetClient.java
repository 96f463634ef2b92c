package dev.skein.benchmarks.peers;

import dev.skein.benchmarks.harness.TargetClient;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** NATS' own Java client: asynchronous JetStream publishes, ordered push consumers. */
final class NatsTargetClient implements TargetClient {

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
        return (payload, token, listener) -> streams.publishAsync(subject, payload)
                .whenComplete((ack, failure) -> {
                    if (failure == null) {
                        listener.acked(token);
                    } else {
                        listener.failed(token, failure);
                    }
                });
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
