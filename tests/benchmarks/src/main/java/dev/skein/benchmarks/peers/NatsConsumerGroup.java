package dev.skein.benchmarks.peers;

import dev.skein.benchmarks.harness.ConsumerGroup;
import io.nats.client.Connection;
import io.nats.client.ConsumeOptions;
import io.nats.client.ConsumerContext;
import io.nats.client.Dispatcher;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * A durable pull consumer with three replicas on each stream, shared by all workers. It takes NATS' fastest way to
 * acknowledge explicitly: without waiting for a reply. The consumers' acknowledgement floors confirm them in the end.
 */
final class NatsConsumerGroup implements ConsumerGroup {

    private final String name;
    private final int shards;
    private final List<Connection> connections;
    private final JetStreamManagement management;
    private final List<List<ConsumerContext>> contexts = new ArrayList<>();
    private final LongAdder handled = new LongAdder();

    /** @param connections one for each worker; closed with this */
    NatsConsumerGroup(String name, int shards, List<Connection> connections, JetStreamManagement management) {
        this.name = name;
        this.shards = shards;
        this.connections = connections;
        this.management = management;
    }

    void create(int replicas) throws IOException {
        ConsumerConfiguration consumer = ConsumerConfiguration.builder()
                .durable(name)
                .deliverPolicy(DeliverPolicy.All)
                .ackPolicy(AckPolicy.Explicit)
                .ackWait(Duration.ofSeconds(30))
                .maxAckPending(WORKERS * PREFETCH)
                .numReplicas(replicas)
                .build();
        try {
            for (int shard = 0; shard < shards; shard++) {
                management.addOrUpdateConsumer(NatsTargetClient.stream(shard), consumer);
            }
            for (Connection connection : connections) {
                List<ConsumerContext> ofWorker = new ArrayList<>();
                for (int shard = 0; shard < shards; shard++) {
                    ofWorker.add(connection.getConsumerContext(NatsTargetClient.stream(shard), name));
                }
                contexts.add(ofWorker);
            }
        } catch (JetStreamApiException e) {
            throw new IOException("can't create consumer " + name, e);
        }
    }

    @Override
    public void start() throws IOException {
        ConsumeOptions options = ConsumeOptions.builder()
                .batchSize(Math.max(1, PREFETCH / shards))
                .build();
        try {
            for (int worker = 0; worker < connections.size(); worker++) {
                Dispatcher thread = connections.get(worker).createDispatcher();
                for (ConsumerContext context : contexts.get(worker)) {
                    context.consume(options, thread, this::handle);
                }
            }
        } catch (JetStreamApiException e) {
            throw new IOException("can't consume from " + name, e);
        }
    }

    private void handle(Message message) {
        handled.increment();
        message.ack();
    }

    @Override
    public long handled() {
        return handled.sum();
    }

    @Override
    public long confirmed() throws IOException {
        long confirmed = 0;
        try {
            for (int shard = 0; shard < shards; shard++) {
                confirmed += management
                        .getConsumerInfo(NatsTargetClient.stream(shard), name)
                        .getAckFloor()
                        .getStreamSequence();
            }
        } catch (JetStreamApiException e) {
            throw new IOException("can't describe consumer " + name, e);
        }
        return confirmed;
    }

    @Override
    public void close() throws IOException {
        try {
            for (int shard = 0; shard < shards; shard++) {
                management.deleteConsumer(NatsTargetClient.stream(shard), name);
            }
        } catch (JetStreamApiException e) {
            throw new IOException("can't delete consumer " + name, e);
        } finally {
            connections.forEach(NatsTargetClient::close);
        }
    }
}
