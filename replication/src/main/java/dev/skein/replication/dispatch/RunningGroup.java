package dev.skein.replication.dispatch;

import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ConsumerAdvance;
import dev.skein.proto.replication.v1.ConsumerCommand;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardScanner;
import dev.skein.replication.consumer.DeadLetters;
import dev.skein.replication.consumer.DispatchContext;
import dev.skein.replication.consumer.GroupSpec;
import dev.skein.replication.shard.consumer.ConsumerReader;
import dev.skein.replication.shard.read.EntryMissingException;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a {@link Dispatcher} to its shard: passes events from other threads to it, and closes it on a failure. */
final class RunningGroup implements Dispatcher.Host, ShardScanner.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(RunningGroup.class);

    /** Deletions that wait for the dispatcher. Reached: it is replaced, which drops its buffer. */
    private static final int REMOVALS_QUEUED_MAX = 100_000;

    private final ShardDispatch shard;
    private final DispatchContext context;

    private final Dispatcher dispatcher;
    private final ShardScanner.Watch watch;
    private final AtomicInteger removalsQueued = new AtomicInteger();

    /** Whether an event awaits a turn. Set by any thread. */
    private volatile boolean woken = true;

    private GroupSpec spec;
    private long nextTurnNanos;
    private boolean closed;

    RunningGroup(ShardDispatch shard, DispatchContext context, GroupSpec spec, ConsumerReader.StoredGroup stored) {
        this.shard = shard;
        this.context = context;
        this.spec = spec;
        GroupLog log = new GroupLog(spec, shard.machine(), this::bufferBytesMax);
        dispatcher =
                new Dispatcher(this, log, stored, ThreadLocalRandom.current().nextLong());
        watch = shard.machine().scanner().watch(spec.channels(), this);
        context.dispatchers().incrementAndGet();
    }

    private long bufferBytesMax() {
        long share = context.bufferBytes() / Math.max(1, context.dispatchers().get());
        return Math.max(1, Math.min(share, DispatchLimits.BUFFER_BYTES_MAX));
    }

    long generation() {
        return spec.generation();
    }

    boolean isClosed() {
        return closed;
    }

    /** Calls the dispatcher now, unless it is closed, and gives it a turn afterwards. */
    void call(Consumer<Dispatcher> call) {
        if (closed) {
            return;
        }
        woken = true;
        try {
            call.accept(dispatcher);
        } catch (RuntimeException failure) {
            failed(failure);
        }
    }

    /** The same from any thread. */
    private void post(Consumer<Dispatcher> call) {
        shard.execute(() -> call(call));
    }

    /** Takes a turn if there is a reason. Returns the time of the next one. */
    long turn() {
        if (!closed && (woken || nanos() >= nextTurnNanos)) {
            woken = false;
            try {
                nextTurnNanos = dispatcher.turn();
            } catch (RuntimeException failure) {
                failed(failure);
            }
        }
        return closed ? Long.MAX_VALUE : nextTurnNanos;
    }

    /** Follows the definition, and gives a turn in which the scan passes messages that do not match. */
    void tick(GroupSpec current) {
        call(running -> {
            boolean repaired =
                    (spec.paused() && !current.paused()) || !spec.retries().equals(current.retries());
            spec = current;
            if (repaired) {
                running.failing().retry("", 0);
            }
            if (running.isDormant()) {
                close(shard.unavailable(spec.name(), "is idle"));
            }
        });
    }

    private void failed(RuntimeException failure) {
        if (shard.hasTermChanged()) {
            LOG.debug("shard {}: group {} stops, because the leadership has ended", shard.id(), spec.name(), failure);
            close(shard.unavailable(spec.name(), "has a new leader"));
            return;
        }
        if (failure instanceof ReplicationException || failure instanceof EntryMissingException) {
            LOG.info("shard {}: group {} cannot read, retrying: {}", shard.id(), spec.name(), failure.getMessage());
        } else {
            LOG.error("shard {}: the dispatcher of group {} failed, restarting it", shard.id(), spec.name(), failure);
        }
        restart("cannot read its messages");
    }

    private void restart(String why) {
        shard.delayStart(spec.name());
        close(shard.unavailable(spec.name(), why));
    }

    void close(Error why) {
        if (!closed) {
            closed = true;
            watch.close();
            context.dispatchers().decrementAndGet();
            dispatcher.close(why);
        }
    }

    @Override
    public void appended() {
        woken = true;
        shard.wake();
    }

    @Override
    public void removed(String channel, long firstSerial, long lastSerial) {
        int queued = removalsQueued.incrementAndGet();
        if (queued < REMOVALS_QUEUED_MAX) {
            post(running -> {
                removalsQueued.decrementAndGet();
                running.removed(channel, firstSerial, lastSerial);
            });
        } else if (queued == REMOVALS_QUEUED_MAX) {
            lost();
        }
    }

    @Override
    public void lost() {
        post(running -> close(shard.unavailable(spec.name(), "is restarting")));
    }

    @Override
    public GroupSpec spec() {
        return spec;
    }

    @Override
    public long nanos() {
        return shard.nanos();
    }

    @Override
    public long wallMillis() {
        return shard.wallMillis();
    }

    @Override
    public boolean mayDeliver() {
        return shard.isLeadershipConfirmed();
    }

    @Override
    public void requireLeadership() {
        if (shard.hasTermChanged()) {
            throw new ReplicationException(shard.unavailable(spec.name(), "has a new leader"));
        }
    }

    @Override
    public void propose(ConsumerAdvance advance, Runnable whenApplied) {
        ConsumerCommand command = ConsumerCommand.newBuilder()
                .setGroup(spec.name())
                .setAdvance(advance)
                .build();
        shard.leadership()
                .propose(command, refusal -> post(running -> refusal.ifPresentOrElse(this::refused, whenApplied)));
    }

    private void refused(Error refusal) {
        LOG.debug("shard {}: progress of group {} was not stored: {}", shard.id(), spec.name(), refusal.getText());
        restart("could not store its progress: " + refusal.getText());
    }

    @Override
    public void publish(DeadLetters.Letter letter, Consumer<Optional<Throwable>> whenDone) {
        var _ = context.deadLetters()
                .publish(letter)
                .whenComplete((done, failure) -> post(running -> whenDone.accept(Optional.ofNullable(failure))));
    }
}
