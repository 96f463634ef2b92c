package dev.skein.replication.dispatch;

import static dev.skein.replication.dispatch.DispatchingShard.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.Retention;
import dev.skein.replication.consumer.Ack;
import dev.skein.replication.consumer.DeadLetters;
import dev.skein.replication.consumer.GroupStatus;
import dev.skein.replication.consumer.Lease;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random traffic, workers, failures and failovers, checked against what the workers were told. */
class DispatcherModelTest {

    private static final int SEEDS = Integer.getInteger("skein.dispatch.seeds", 30);
    private static final int STEPS = 600;
    private static final int ATTEMPTS_MAX = 3;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyMessageIsHandledAndNothingConfirmedComesAgain(boolean ordered) {
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                new History(ordered, new Random(seed)).play();
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
            }
        }
    }

    private record Id(String channel, long serial) {}

    /** A lease with the messages that its worker has not acknowledged. */
    private record Open(TestWorker worker, Lease lease, ArrayDeque<Id> messages) {}

    private static final class History {
        private final boolean ordered;
        private final Random random;
        private final DispatchingShard shard;
        private final Map<String, Long> lastSerials = new HashMap<>();
        private final List<TestWorker> workers = new ArrayList<>();
        private final List<Open> open = new ArrayList<>();
        private final Map<TestWorker, Map<Ack, List<Id>>> sent = new HashMap<>();
        private final Map<Id, Integer> deliveryCounts = new HashMap<>();
        private final Set<Id> acknowledged = new HashSet<>();
        private final Set<Id> confirmed = new HashSet<>();
        private final Set<Id> deleted = new HashSet<>();
        private final Set<Id> dead = new HashSet<>();
        private final Set<Id> skipped = new HashSet<>();
        private final Map<Id, Integer> interruptions = new HashMap<>();
        private final boolean deletes;
        private int lettersSeen;

        History(boolean ordered, Random random) {
            this.ordered = ordered;
            this.random = random;
            // With a small buffer, channels fall behind the scan all the time.
            shard = new DispatchingShard(Retention.newBuilder(), random.nextBoolean() ? 200 : 1 << 20);
            deletes = random.nextBoolean();
            shard.define(group(ordered, ATTEMPTS_MAX));
        }

        void play() {
            for (int step = 0; step < STEPS; step++) {
                act();
                shard.settle();
                observe();
            }
            finish();
        }

        private void act() {
            int choice = random.nextInt(100);
            if (choice < 15) {
                publish();
            } else if (choice < 30) {
                giveCredit();
            } else if (choice < 75 && !open.isEmpty()) {
                settle(open.get(random.nextInt(open.size())));
            } else if (choice < 85) {
                shard.run(random.nextInt(10) == 0 ? 3_000 : 100);
            } else if (choice < 90) {
                shard.holdsCommits = random.nextBoolean();
                shard.commitNext();
            } else if (choice < 94) {
                shard.letters.forEach(letter -> letter.getValue().complete(null));
            } else if (choice < 96) {
                checkLag();
            } else {
                disturb();
            }
        }

        private void publish() {
            String channel = random.nextInt(8) == 0 ? "other" : "room." + random.nextInt(5);
            int messages = 1 + random.nextInt(4);
            shard.publish(messages, channel);
            if (channel.startsWith("room")) {
                lastSerials.merge("default:" + channel, (long) messages, Long::sum);
            }
        }

        private void giveCredit() {
            if (workers.size() < 3) {
                workers.add(shard.worker(0));
            }
            workers.get(random.nextInt(workers.size())).link.credit(1 + random.nextInt(12));
        }

        private void settle(Open lease) {
            int choice = random.nextInt(10);
            if (choice < 7) {
                acknowledge(lease, 1 + random.nextInt(lease.messages.size()));
                return;
            }
            open.remove(lease);
            if (choice < 9) {
                lease.worker.link.reject(lease.lease.id(), Duration.ofMillis(random.nextInt(300) - 50), "no");
            } else {
                lease.worker.link.release(lease.lease.id(), Duration.ofMillis(random.nextInt(2) * 150L));
            }
        }

        private void acknowledge(Open lease, int count) {
            List<Id> ids = Stream.generate(lease.messages::remove).limit(count).toList();
            Ack ack = new Ack(lease.lease.id(), ids.get(count - 1).serial());
            sent.computeIfAbsent(lease.worker, first -> new HashMap<>()).put(ack, ids);
            acknowledged.addAll(ids);
            lease.worker.link.acknowledge(List.of(ack));
            if (lease.messages.isEmpty()) {
                open.remove(lease);
            }
        }

        private void disturb() {
            int choice = random.nextInt(6);
            if (choice == 0) {
                shard.failOver();
            } else if (choice == 1) {
                shard.loseNext();
            } else if (choice == 2 && !workers.isEmpty()) {
                TestWorker worker = workers.get(random.nextInt(workers.size()));
                worker.link.close(random.nextBoolean());
                interrupt(lease -> lease.worker == worker);
            } else if (choice == 3) {
                operate();
            } else if (deletes) {
                lastSerials.forEach((channel, last) -> {
                    long serial = Math.max(1, last - random.nextInt(6));
                    shard.delete(channel.substring("default:".length()), serial, serial);
                    deleted.add(new Id(channel, serial));
                });
            }
        }

        private void interrupt(Predicate<Open> ended) {
            open.stream()
                    .filter(ended)
                    .forEach(lease -> interruptions.merge(lease.messages.element(), 1, Integer::sum));
            open.removeIf(ended);
        }

        private void operate() {
            var _ = shard.askStatus()
                    .thenAccept(status -> status.failing().stream().limit(2).forEach(failing -> {
                        skipped.add(new Id(failing.getChannel(), failing.getSerial()));
                        shard.dispatch.skip(DispatchingShard.GROUP, failing.getChannel(), failing.getSerial());
                    }));
            shard.dispatch.retry(DispatchingShard.GROUP, "", 0);
        }

        private void observe() {
            for (; lettersSeen < shard.letters.size(); lettersSeen++) {
                DeadLetters.Letter letter = shard.letters.get(lettersSeen).getKey();
                Id id = new Id(letter.channel(), letter.message().serial());
                assertFalse(confirmed.contains(id), id + " is confirmed and a dead letter");
                assertTrue(letter.attempts() >= ATTEMPTS_MAX || skipped.contains(id), id + " had attempts left");
                dead.add(id);
            }
            for (TestWorker worker : workers) {
                worker.confirmed.forEach(
                        ack -> confirmed.addAll(sent.get(worker).get(ack)));
                worker.confirmed.clear();
                interrupt(
                        lease -> lease.worker == worker && (worker.ended || worker.expired.contains(lease.lease.id())));
            }
            for (TestWorker worker : workers) {
                while (!worker.leases.isEmpty()) {
                    received(worker, worker.take());
                }
            }
            workers.removeIf(worker -> worker.ended);
        }

        private void received(TestWorker worker, Lease lease) {
            ArrayDeque<Id> ids = new ArrayDeque<>();
            lease.messages().forEach(message -> ids.add(new Id(lease.channel(), message.serial())));
            for (Id id : ids) {
                assertFalse(confirmed.contains(id), id + " came after its confirmation");
                assertFalse(dead.contains(id), id + " came after its dead letter");
                assertFalse(deleted.contains(id), id + " came after its deletion");
                assertTrue(open.stream().noneMatch(other -> other.messages.contains(id)), id + " is leased twice");
            }
            Id first = ids.element();
            assertTrue(lease.deliveryCount() >= deliveryCounts.getOrDefault(first, 1), first + ": its count fell");
            assertTrue(lease.deliveryCount() <= ATTEMPTS_MAX + interruptions.getOrDefault(first, 0));
            deliveryCounts.put(first, lease.deliveryCount());
            if (ordered) {
                checkOrder(lease, ids);
            }
            if (!worker.ended && !worker.expired.contains(lease.id())) {
                open.add(new Open(worker, lease, ids));
            }
        }

        private void checkOrder(Lease lease, Collection<Id> ids) {
            assertTrue(
                    open.stream().noneMatch(other -> other.lease.channel().equals(lease.channel())),
                    lease.channel() + " has two leases");
            for (long serial = 1; serial < lease.lastSerial(); serial++) {
                Id id = new Id(lease.channel(), serial);
                assertTrue(
                        ids.contains(id) || acknowledged.contains(id) || dead.contains(id) || deleted.contains(id),
                        id + " was overtaken");
            }
        }

        /** Acknowledgements without a confirmation, and dead letters, may or may not count. */
        private void checkLag() {
            GroupStatus status =
                    shard.askStatus().exceptionally(restarting -> null).join();
            if (status != null) {
                long most = all().filter(id -> !confirmed.contains(id) && !deleted.contains(id))
                        .count();
                long least = all().filter(
                                id -> !acknowledged.contains(id) && !dead.contains(id) && !deleted.contains(id))
                        .count();
                long lag = status.lagMessages();
                assertTrue(least <= lag && lag <= most, "lag " + lag + " is not within " + least + " and " + most);
            }
        }

        private Stream<Id> all() {
            return lastSerials.entrySet().stream()
                    .flatMap(last -> LongStream.rangeClosed(1, last.getValue())
                            .mapToObj(serial -> new Id(last.getKey(), serial)));
        }

        private void finish() {
            shard.holdsCommits = false;
            for (int round = 0; round < 200; round++) {
                giveCredit();
                List.copyOf(open).forEach(lease -> acknowledge(lease, lease.messages.size()));
                shard.letters.forEach(letter -> letter.getValue().complete(null));
                shard.run(200);
                observe();
            }
            all().forEach(id -> assertTrue(
                    acknowledged.contains(id) || dead.contains(id) || deleted.contains(id), id + " was never handled"));
            GroupStatus status = shard.status();
            assertEquals(List.of(0L, 0L, 0L), List.of(status.lagMessages(), status.inFlight(), status.rows()));
            if (!deletes) {
                assertEquals(
                        all().count(),
                        status.totals().acknowledged() + status.totals().deadLetters());
                assertEquals(dead.size(), status.totals().deadLetters());
            }
            shard.failOver();
            assertEquals(List.of(), shard.worker(100).held());
        }
    }
}
