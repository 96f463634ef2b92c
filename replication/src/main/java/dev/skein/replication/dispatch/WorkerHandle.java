package dev.skein.replication.dispatch;

import dev.skein.proto.error.v1.Error;
import dev.skein.replication.consumer.Ack;
import dev.skein.replication.consumer.ShardWorker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes a worker's calls to the dispatcher that it was attached to. After that one has closed, they are ignored. */
final class WorkerHandle implements ShardWorker {

    private final ShardDispatch shard;
    private final Attachment worker;

    /** Null until the worker is attached, and after it has closed. Owned by the dispatch thread. */
    private @Nullable RunningGroup group;

    WorkerHandle(ShardDispatch shard, Attachment worker) {
        this.shard = shard;
        this.worker = worker;
    }

    void attachTo(RunningGroup running) {
        running.call(dispatcher -> dispatcher.attach(worker).ifPresentOrElse(this::refuse, () -> group = running));
    }

    void refuse(Error why) {
        worker.listener.ended(Optional.of(why));
    }

    private void post(Consumer<Dispatcher> call) {
        shard.execute(() -> {
            if (group != null) {
                group.call(call);
            }
        });
    }

    @Override
    public void credit(int messages) {
        post(dispatcher -> dispatcher.credit(worker, messages));
    }

    @Override
    public void recallCredit(int messages) {
        post(dispatcher -> dispatcher.recallCredit(worker, messages));
    }

    @Override
    public void acknowledge(List<Ack> acks) {
        List<Ack> copy = List.copyOf(acks);
        post(dispatcher -> dispatcher.leases().acknowledge(worker, copy));
    }

    @Override
    public void reject(long lease, Duration delay, String reason) {
        post(dispatcher -> dispatcher.leases().reject(worker, lease, delay, reason));
    }

    @Override
    public void release(long lease, Duration delay) {
        post(dispatcher -> dispatcher.leases().release(worker, lease, delay));
    }

    @Override
    public void retryWaiting() {
        post(dispatcher -> dispatcher.failing().endBackoff());
    }

    @Override
    public void leaseAtLeast(Duration lease) {
        post(dispatcher -> worker.leaseNanosMin = lease.toNanos());
    }

    @Override
    public void arrived(long lease, long bytesLimit) {
        post(dispatcher -> dispatcher.leases().arrived(worker, lease, bytesLimit));
    }

    @Override
    public void extend(long lease, Duration duration) {
        post(dispatcher -> dispatcher.leases().extend(worker, lease, duration));
    }

    @Override
    public void close(boolean failed) {
        post(dispatcher -> {
            group = null;
            dispatcher.detach(worker, failed);
        });
    }
}
