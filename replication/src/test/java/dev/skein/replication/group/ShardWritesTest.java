package dev.skein.replication.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ByteBudget;
import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.testing.ScratchPaths;
import dev.skein.core.testing.VirtualTime;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.CatchUpRate;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ReplicaRole;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.ApplyBatch;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.ShardMetrics;
import dev.skein.replication.shard.read.RetainedEntries;
import dev.skein.replication.shard.snapshot.IndexFiles;
import dev.skein.replication.simulation.VirtualTimer;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.wire.SectionView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a replica does with publishes before it proposes them, as during its election. */
class ShardWritesTest {

    private static final ShardId SHARD = new ShardId("chat", 0);

    private final VirtualTime time = new VirtualTime();
    private final ByteBudget unapplied = ByteBudget.ofHeap();
    private final List<Long> proposedTerms = new ArrayList<>();
    private final List<Error> refusals = new ArrayList<>();
    private ReplicaRole role = ReplicaRole.CANDIDATE;
    private HostedShard shard;

    @BeforeEach
    void start() {
        start(ShardPolicy.newBuilder().setFeatureLevel(FeatureLevel.SUPPORTED));
    }

    private void start(ShardPolicy.Builder rules) {
        ShardMachine machine = new ShardMachine(
                SHARD,
                new InMemoryShardStore(),
                index -> Optional.empty(),
                time,
                new ShardMetrics(new MetricRegistry()),
                new IndexFiles(SHARD, ScratchPaths.next()));
        ApplyBatch batch = machine.begin();
        ShardPolicy policy = rules.setVersion(1).setEpoch(1).build();
        batch.apply(1, 1, ShardEntry.newBuilder().setPolicy(policy).build().toByteString());
        batch.finish();
        ShardEnvironment environment = new ShardEnvironment(
                new NodeId("self"),
                time,
                new ClusterClock(time),
                new VirtualTimer(time),
                Runnable::run,
                new CatchUpRate(CatchUpRate.BYTES_PER_SECOND_DEFAULT, time),
                new TransferPace(time.nanoTime()),
                unapplied,
                1_000,
                1 << 20,
                DiskFitness.WELL,
                failure -> {
                    throw new AssertionError(failure);
                });
        Log log = new Log();
        shard = new HostedShard(SHARD, machine, log, environment);
        shard.attach(log);
    }

    @Test
    void theWinnerProposesThem() throws Exception {
        publish();
        assertFalse(shard.isLeader());

        shard.applier().elected(2);
        runTimers();

        assertEquals(List.of(2L), proposedTerms);
        assertEquals(List.of(), refusals);
        assertTrue(shard.isLeader(), "the end of the wait closes nothing");
    }

    @Test
    void aLoserNamesTheWinnerAtOnce() throws Exception {
        publish();

        shard.applier().leaderKnown(Optional.of(new NodeId("other")));

        assertEquals(Reason.REASON_NOT_LEADER, refusals.get(0).getReason());
        assertEquals("other", refusals.get(0).getMetadataOrThrow("leader"));
    }

    @Test
    void anUndecidedElectionRefusesThemAndFreesTheirMemory() throws Exception {
        publish();
        assertEquals(List.of(), refusals);

        runTimers();

        assertEquals(Reason.REASON_NO_LEADER, refusals.get(0).getReason());
        assertEquals(0, unapplied.taken());
        assertEquals(List.of(), proposedTerms);
    }

    @Test
    void aFollowerHoldsNothing() throws Exception {
        role = ReplicaRole.FOLLOWER;

        publish();

        assertEquals(Reason.REASON_NO_LEADER, refusals.get(0).getReason());
    }

    @Test
    void aLeaderRefusesAReplyUntilItsShardHasTheLevelForThreads() throws Exception {
        start(ShardPolicy.newBuilder()
                .setFeatureLevel(FeatureLevel.SAFE_DEFAULTS - 1)
                .setChanges(true));
        publish();
        shard.applier().elected(2);

        publish(MessageBody.newBuilder().setThread(1).build().toByteString());
        publish(MessageBody.getDefaultInstance().toByteString());

        assertEquals(
                List.of(Reason.REASON_STARTING),
                refusals.stream().map(Error::getReason).toList());
    }

    private void publish(ByteString... messages) throws InvalidProtocolBufferException {
        PublishSection section = PublishSection.newBuilder()
                .addChannels(SectionChannel.newBuilder().setChannel("chat:room").addAllMessages(List.of(messages)))
                .build();
        shard.publish(
                SectionView.of(section.toByteString()),
                outcome -> refusals.add(((PublishOutcome.Refused) outcome).error()));
    }

    private void runTimers() {
        boolean more = true;
        while (more) {
            more = time.step(Long.MAX_VALUE);
        }
    }

    private final class Log extends ProposalLog implements MessageArchive {

        @Override
        public Status status() {
            return new Status(role, 1, Optional.empty(), 1, 1, 1, 1, List.of(), List.of());
        }

        @Override
        public void propose(ByteBuffer entry, long expectedTerm, Proposal proposal) {
            proposedTerms.add(expectedTerm);
        }

        @Override
        public boolean isWholeFrom(long index) {
            return true;
        }

        @Override
        public void keepOnly(RetainedEntries retained) {}

        @Override
        public void jumpsTo(long index) {}

        @Override
        public void committed(long index, long term) {}

        @Override
        public void fetchMissing(long index, Predicate<IndexRange> needed) {}
    }
}
