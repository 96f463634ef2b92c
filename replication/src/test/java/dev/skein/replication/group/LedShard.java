package dev.skein.replication.group;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ByteBudget;
import dev.skein.core.FeatureLevel;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.core.testing.ScratchPaths;
import dev.skein.core.testing.VirtualTime;
import dev.skein.proto.admin.v1.Presence;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.PresenceChange;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.shard.ApplyBatch;
import dev.skein.replication.shard.ImportEntries;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.ShardMetrics;
import dev.skein.replication.shard.snapshot.IndexFiles;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.ShardStore;
import dev.skein.wire.SectionView;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** A shard's machine, proposer and leader duties on a virtual clock, over a log that commits at once. */
final class LedShard extends ProposalLog implements AutoCloseable {

    static final long TICK_MILLIS = 200;

    private static final ShardId ID = new ShardId("default", 0);

    final VirtualTime time = new VirtualTime();
    ShardMachine machine;

    /** How long the machine measures for whatever it times. */
    long stepNanos;

    private final ShardStore store;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Queue<Map.Entry<ByteString, Proposal>> proposed = new ArrayDeque<>();
    private ShardPolicy policy = ShardPolicy.newBuilder()
            .setEpoch(7)
            .setDedupWindowMs(600_000)
            .setPresence(Presence.newBuilder().setEnabled(true).setLeaseMs(3_000))
            .setFeatureLevel(FeatureLevel.SUPPORTED)
            .build();
    private Proposer proposer;
    private HostedPresence presence;
    private LeaderDuties duties;
    private long term;

    LedShard(ShardStore store) {
        this.store = store;
        restart();
    }

    /** A new process on the same store, which leads in the next term. */
    void restart() {
        machine = new ShardMachine(
                ID,
                store,
                index -> Optional.empty(),
                new MachineTime(),
                new ShardMetrics(new MetricRegistry()),
                new IndexFiles(ID, ScratchPaths.next()));
        proposer =
                new Proposer(() -> this, new LogClock(time), time, ByteBudget.ofHeap(), timer, machine::logTimeMillis);
        presence = new HostedPresence(machine, proposer, time, Optional::empty, Optional::empty, () -> {});
        duties = new LeaderDuties(ID, machine, proposer, presence, time, new TransferPace(time.nanoTime()));
        proposer.open(++term);
    }

    void policy(Retention.Builder retention) {
        policy(FeatureLevel.SUPPORTED, retention);
    }

    void policy(int level, Retention.Builder retention) {
        policy = policy.toBuilder()
                .setVersion(policy.getVersion() + 1)
                .setFeatureLevel(level)
                .setRetention(retention)
                .build();
        if (level < FeatureLevel.SERVED) {
            // As the leader of an earlier release did. The duties of this one do nothing at such a level.
            proposer.proposePolicy(policy, term);
        }
        run(TICK_MILLIS);
    }

    PublishOutcome publish(PublishSection.Builder section) {
        List<PublishOutcome> outcome = new ArrayList<>();
        try {
            proposer.publish(SectionView.of(section.build().toByteString()), outcome::add, Error::getDefaultInstance);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
        commit();
        return outcome.get(0);
    }

    void remove(Removal.Builder removal) {
        ByteString entry = ShardEntry.newBuilder().setRemoval(removal).build().toByteString();
        proposer.command(entry, outcome -> {}, Error::getDefaultInstance);
        commit();
    }

    void restore(ImportBatch.Builder batch) {
        proposer.command(
                ImportEntries.entry(batch.build()).build().toByteString(), outcome -> {}, Error::getDefaultInstance);
        commit();
    }

    void change(PresenceChange change) {
        presence.change(change, outcome -> {});
        commit();
    }

    /** Lets time pass, with the host's ticks. */
    void run(long millis) {
        for (long passed = 0; passed < millis; passed += TICK_MILLIS) {
            skip(TICK_MILLIS);
            machine.housekeeping().tidy();
            duties.tick(this, new ShardDirective(policy, List.of(), List.of(), Optional.empty(), false), term);
            commit();
        }
    }

    /** Lets time pass without ticks. */
    void skip(long millis) {
        time.afterMillis(millis, () -> {});
        time.step(Long.MAX_VALUE);
    }

    /** Rows by table; a table is named by the first byte of its keys. */
    Map<Character, Integer> rows() {
        Map<Character, Integer> rows = new TreeMap<>();
        try (Cursor cursor = store.ascending(new byte[] {'A'}, new byte[] {Byte.MAX_VALUE})) {
            while (cursor.next()) {
                rows.merge((char) cursor.key()[0], 1, Integer::sum);
            }
        }
        return rows;
    }

    @Override
    public void propose(ByteBuffer entry, long expectedTerm, Proposal proposal) {
        proposed.add(Map.entry(ByteString.copyFrom(entry), proposal));
    }

    @Override
    public boolean stepTowards(List<String> voters, List<String> learners) {
        return false;
    }

    @Override
    public Optional<Settled> settled() {
        return Optional.empty();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    private void commit() {
        for (var next = proposed.poll(); next != null; next = proposed.poll()) {
            ApplyBatch batch = machine.begin();
            List<PublishOutcome> outcomes = batch.apply(machine.appliedIndex() + 1, term, next.getKey());
            batch.finish();
            if (next.getValue() instanceof Proposer.ProposedPresence change) {
                change.applied(batch.presence());
            } else if (next.getValue() instanceof Proposer.ProposedCommand command) {
                command.applied(batch.command());
            } else {
                ((Proposer.ProposedEntry) next.getValue()).applied(outcomes, 0, 0);
            }
        }
    }

    private final class MachineTime implements TimeSource {
        private long nanos;

        @Override
        public long wallMillis() {
            return time.wallMillis();
        }

        @Override
        public long nanoTime() {
            nanos += stepNanos;
            return nanos;
        }
    }
}
