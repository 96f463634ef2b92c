package dev.skein.replication.dispatch;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.consumer.Ack;
import dev.skein.replication.consumer.AckResult;
import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.ShardWorker;
import dev.skein.replication.consumer.WorkerListener;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Records what a dispatcher sends to a worker. Its actions return once the dispatcher has reacted. */
final class TestWorker implements WorkerListener {

    /** Received and not yet taken by the test. */
    final ArrayDeque<Lease> leases = new ArrayDeque<>();

    final List<Ack> confirmed = new ArrayList<>();
    final List<Ack> fenced = new ArrayList<>();
    final List<Long> expired = new ArrayList<>();
    final List<Long> removed = new ArrayList<>();
    ShardWorker link;
    boolean ended;
    Optional<Error> error = Optional.empty();
    int returnedCredit;
    int starved;

    private final DispatchingShard shard;

    TestWorker(DispatchingShard shard) {
        this.shard = shard;
    }

    /** Like {@code room 1-3}, {@code room 4 #2} for a second delivery, or {@code room gap 1-9}. */
    static String describe(Lease lease) {
        long first = lease.gap()
                .map(HistoryGap::getFirstSerial)
                .orElseGet(() -> lease.messages().get(0).serial());
        return lease.channel().substring("default:".length())
                + (lease.gap().isPresent() ? " gap " : " ")
                + (first == lease.lastSerial() ? "" + first : first + "-" + lease.lastSerial())
                + (lease.deliveryCount() == 1 ? "" : " #" + lease.deliveryCount());
    }

    List<String> held() {
        return leases.stream().map(TestWorker::describe).toList();
    }

    Lease take() {
        return leases.remove();
    }

    void acknowledge(Lease lease) {
        acknowledge(lease, lease.lastSerial());
    }

    void acknowledge(Lease lease, long throughSerial) {
        link.acknowledge(List.of(new Ack(lease.id(), throughSerial)));
        shard.settle();
    }

    void reject(Lease lease) {
        link.reject(lease.id(), Duration.ofMillis(-1), "rejected");
        shard.settle();
    }

    /** Acknowledges the leases that it has now, and returns their credit. Returns how many messages they had. */
    int acknowledgeAll() {
        int messages = leases.stream().mapToInt(Lease::credit).sum();
        link.acknowledge(leases.stream()
                .map(lease -> new Ack(lease.id(), lease.lastSerial()))
                .toList());
        leases.clear();
        link.credit(messages);
        shard.settle();
        return messages;
    }

    @Override
    public void leased(List<Lease> more) {
        assertFalse(ended);
        leases.addAll(more);
    }

    @Override
    public void acknowledged(AckResult result) {
        assertFalse(ended);
        confirmed.addAll(result.confirmed());
        fenced.addAll(result.fenced());
    }

    @Override
    public void expired(List<Long> ids) {
        expired.addAll(ids);
    }

    @Override
    public void removed(long lease, List<Long> serials) {
        removed.addAll(serials);
    }

    @Override
    public void creditReturned(int messages) {
        returnedCredit += messages;
    }

    @Override
    public void starved() {
        starved++;
    }

    @Override
    public void ended(Optional<Error> why) {
        assertFalse(ended);
        ended = true;
        error = why;
    }
}
