package dev.skein.replication.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.core.ChannelPattern;
import dev.skein.core.testing.VirtualTime;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ConsumerCommand;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.consumer.DeadLetters;
import dev.skein.replication.consumer.DispatchContext;
import dev.skein.replication.consumer.GroupSpec;
import dev.skein.replication.consumer.GroupStatus;
import dev.skein.replication.shard.ApplyBatch;
import dev.skein.replication.shard.TestShard;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.wire.Errors;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A real shard machine and its dispatchers on a virtual clock, over a log whose commits the test controls. */
final class DispatchingShard implements Leadership {

    static final String GROUP = "mailers";
    static final long LEASE_MILLIS = 5_000;
    static final long BACKOFF_MILLIS = 1_000;

    private static final long TICK_MILLIS = 200;

    final ShardDispatch dispatch;
    final TestShard shard = new TestShard(new InMemoryShardStore());

    /** Every call to publish a dead letter, and its result. */
    final List<Map.Entry<DeadLetters.Letter, CompletableFuture<Void>>> letters = new ArrayList<>();

    /** While set, proposals wait for {@link #commitNext}. */
    boolean holdsCommits;

    /** The leadership ends right after it was found confirmed. */
    boolean deposedWhileReading;

    boolean confirmed = true;
    CompletableFuture<Void> confirmation = new CompletableFuture<>();

    private final VirtualTime time = new VirtualTime();
    private final ArrayDeque<Map.Entry<ConsumerCommand, Consumer<Optional<Error>>>> proposed = new ArrayDeque<>();

    private final DispatchContext context;
    private long term = 1;
    private long version;

    DispatchingShard() {
        this(Retention.newBuilder(), 64 << 20);
    }

    DispatchingShard(Retention.Builder retention, long bufferBytes) {
        shard.now = time.wallMillis();
        shard.policy(TestShard.POLICY.toBuilder().setRetention(retention).build());
        dispatch = new ShardDispatch(TestShard.ID, shard.machine, this, time, time::wallMillis);
        context = new DispatchContext(
                (task, delayNanos) -> time.after(delayNanos, task), this::deadLetter, bufferBytes, new AtomicInteger());
    }

    /** Over {@code default:room*}, from the beginning. */
    static GroupSpec group(boolean ordered, int attemptsMax) {
        GroupSpec.Retries retries = new GroupSpec.Retries(
                attemptsMax, Duration.ofMillis(BACKOFF_MILLIS), Duration.ofSeconds(4), Optional.of("default:dead"));
        return new GroupSpec(
                GROUP,
                1,
                ChannelPattern.parse("default:room*"),
                GroupSpec.Start.EARLIEST,
                ordered,
                false,
                Duration.ofMillis(LEASE_MILLIS),
                retries);
    }

    static GroupSpec changed(GroupSpec spec, long generation, GroupSpec.Start start, boolean paused) {
        return new GroupSpec(
                spec.name(), generation, spec.channels(), start, spec.ordered(), paused, spec.lease(), spec.retries());
    }

    void define(GroupSpec... groups) {
        dispatch.define(++version, List.of(groups), context);
        settle();
    }

    /** Publishes one entry with that many messages for each channel, which are named without their namespace. */
    void publish(int messages, String... channels) {
        PublishSection.Builder section = PublishSection.newBuilder();
        for (String channel : channels) {
            section.addChannels(TestShard.part(
                    "default:" + channel, Collections.nCopies(messages, "text").toArray(String[]::new)));
        }
        apply(ShardEntry.newBuilder().addSections(section));
    }

    void publishExpiring(String channel, long ttlMillis) {
        apply(ShardEntry.newBuilder()
                .addSections(PublishSection.newBuilder()
                        .addChannels(SectionChannel.newBuilder()
                                .setChannel("default:" + channel)
                                .addMessages(MessageBody.newBuilder()
                                        .setTtlMs(ttlMillis)
                                        .build()
                                        .toByteString()))));
    }

    void delete(String channel, long firstSerial, long lastSerial) {
        apply(ShardEntry.newBuilder()
                .setRemoval(Removal.newBuilder()
                        .setChannel("default:" + channel)
                        .setFirstSerial(firstSerial)
                        .setLastSerial(lastSerial)));
    }

    private ApplyBatch apply(ShardEntry.Builder entry) {
        long index = shard.machine.appliedIndex() + 1;
        shard.log.put(index, entry.setTimeMs(time.wallMillis()).build().toByteString());
        ApplyBatch batch = shard.machine.begin();
        batch.apply(index, term, shard.log.get(index));
        batch.finish();
        return batch;
    }

    TestWorker worker(int credit) {
        TestWorker worker = new TestWorker(this);
        worker.link = dispatch.attach(GROUP, "worker", worker);
        worker.link.credit(credit);
        settle();
        return worker;
    }

    CompletableFuture<GroupStatus> askStatus() {
        CompletableFuture<GroupStatus> status = dispatch.status(GROUP);
        settle();
        return status;
    }

    GroupStatus status() {
        return Objects.requireNonNull(askStatus().getNow(null));
    }

    /** Runs what is due now. */
    void settle() {
        do {
            while (time.step(time.nanoTime())) {}
        } while (!holdsCommits && commitNext());
    }

    /** Lets time pass, with the host's ticks. */
    void run(long millis) {
        for (long left = millis; left > 0; left -= TICK_MILLIS) {
            long step = Math.min(left, TICK_MILLIS);
            long until = time.nanoTime() + TimeUnit.MILLISECONDS.toNanos(step);
            time.afterMillis(step, dispatch::tick);
            while (time.step(until)) {
                settle();
            }
        }
    }

    /** Applies the oldest proposal; false if there is none. */
    boolean commitNext() {
        var next = proposed.poll();
        if (next != null) {
            Optional<Error> refusal = apply(ShardEntry.newBuilder().addConsumers(next.getKey()))
                    .consumers()
                    .get(0);
            refusal.ifPresent(
                    error -> assertEquals(Reason.REASON_CONDITION_FAILED, error.getReason(), error.getText()));
            next.getValue().accept(refusal);
        }
        return next != null;
    }

    /** Loses the oldest proposal, but not the later ones; false if there is none. */
    boolean loseNext() {
        var next = proposed.poll();
        if (next != null) {
            next.getValue().accept(Optional.of(Errors.of(Reason.REASON_OUTCOME_UNKNOWN, "lost")));
        }
        return next != null;
    }

    /** A new term begins without the proposals that were not committed. */
    void failOver() {
        while (loseNext()) {}
        term++;
        dispatch.tick();
        settle();
    }

    long entries() {
        return shard.machine.appliedIndex();
    }

    private CompletableFuture<Void> deadLetter(DeadLetters.Letter letter) {
        CompletableFuture<Void> stored = new CompletableFuture<>();
        letters.add(Map.entry(letter, stored));
        return stored;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public Error notLeading() {
        return Errors.of(Reason.REASON_NO_LEADER, "no leader");
    }

    @Override
    public void propose(ConsumerCommand command, Consumer<Optional<Error>> whenDone) {
        proposed.add(Map.entry(command, whenDone));
    }

    @Override
    public boolean isConfirmed() {
        term = deposedWhileReading ? 0 : term;
        return confirmed;
    }

    @Override
    public CompletableFuture<Void> confirm() {
        return confirmation;
    }
}
