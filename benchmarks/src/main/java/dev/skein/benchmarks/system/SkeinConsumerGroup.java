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
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/** An ordered group with the default settings. The workers receive a confirmation for every message. */
final class SkeinConsumerGroup implements ConsumerGroup {

    private final String name;
    private final List<SkeinClient> clients = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private final LongAdder handled = new LongAdder();
    private final LongAdder confirmed = new LongAdder();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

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
        handled.increment();
        delivery.acknowledge().whenComplete((none, cause) -> {
            if (cause == null) {
                confirmed.increment();
            } else {
                failure.complete(cause);
            }
        });
    }

    @Override
    public void start() {
        BlockingClient.await(clients.get(0).groups().resume(name));
    }

    @Override
    public long handled() {
        return handled.sum();
    }

    @Override
    public long confirmed() throws IOException {
        if (failure.isDone()) {
            throw new IOException("an acknowledgement was not confirmed: " + failure.join(), failure.join());
        }
        return confirmed.sum();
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
