package dev.skein.server.consumer;

import dev.skein.replication.consumer.Ack;
import dev.skein.replication.consumer.ShardWorker;
import java.time.Duration;
import java.util.List;

/** Records what reaches a shard's leader. */
final class RecordingLeader implements ShardWorker {
    private final String name;
    private final List<String> events;

    RecordingLeader(String name, List<String> events) {
        this.events = events;
        this.name = name;
    }

    @Override
    public void credit(int messages) {
        events.add(name + " credit");
    }

    @Override
    public void recallCredit(int messages) {
        events.add(name + " recall");
    }

    @Override
    public void acknowledge(List<Ack> acks) {
        acks.forEach(ack -> events.add(name + " ack " + ack.lease() + ":" + ack.throughSerial()));
    }

    @Override
    public void reject(long lease, Duration delay, String reason) {
        events.add(name + " reject " + lease + " after " + delay.toMillis());
    }

    @Override
    public void release(long lease, Duration delay) {
        events.add(name + " release " + lease);
    }

    @Override
    public void retryWaiting() {
        events.add(name + " retry");
    }

    @Override
    public void leaseAtLeast(Duration lease) {
        events.add(name + " lease");
    }

    @Override
    public void arrived(long lease, long bytesLimit) {
        events.add(name + " arrived " + lease + " limit " + bytesLimit);
    }

    @Override
    public void extend(long lease, Duration duration) {
        events.add(name + " extend " + lease);
    }

    @Override
    public void close(boolean failed) {
        events.add(name + " close");
    }
}
