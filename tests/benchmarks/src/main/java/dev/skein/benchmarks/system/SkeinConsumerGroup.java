package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.ConsumerGroup;
import dev.skein.client.BlockingClient;
import dev.skein.client.ConsumeOptions;
import dev.skein.client.Delivery;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinClientBuilder;
import dev.skein.client.Worker;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.client.groups.GroupStatus;
import java.util.ArrayList;
import java.util.List;

/** An ordered group with the default settings. The workers receive a confirmation for every message. */
final class SkeinConsumerGroup implements ConsumerGroup {

    private final String name;
    private final List<SkeinClient> clients = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private final ConsumerAcks acks = new ConsumerAcks();

    SkeinConsumerGroup(String name, SkeinClientBuilder builder) {
        this.name = name;
        try {
            for (int i = 0; i < WORKERS; i++) {
                clients.add(builder.build());
            }
            // Paused, so that the leaders read nothing before the measurement.
            GroupSpec spec = GroupSpec.of(name, SkeinTarget.NAMESPACE + ":*");
            BlockingClient.await(clients.get(0).groups().createPaused(spec, GroupStart.earliest()));
            ConsumeOptions options = ConsumeOptions.concurrency(1).withPrefetch(PREFETCH);
            clients.forEach(client -> workers.add(client.consume(name, options, this::handle)));
            workers.forEach(worker -> BlockingClient.await(worker.started()));
        } catch (RuntimeException failed) {
            clients.forEach(SkeinClient::close);
            throw failed;
        }
    }

    private void handle(Delivery delivery) {
        acks.add(delivery.acknowledge());
    }

    @Override
    public void start() {
        BlockingClient.await(clients.get(0).groups().resume(name));
    }

    @Override
    public long handled() {
        return acks.sent();
    }

    @Override
    public long confirmed() {
        return acks.confirmed(this::hasNoLag);
    }

    private boolean hasNoLag() {
        GroupStatus.Lag lag =
                BlockingClient.await(clients.get(0).groups().describe(name)).lag();
        return lag.messages() == 0 && !lag.estimated();
    }

    @Override
    public void close() {
        try {
            workers.forEach(Worker::close);
            BlockingClient.await(clients.get(0).groups().delete(name));
        } finally {
            clients.forEach(SkeinClient::close);
        }
    }
}
