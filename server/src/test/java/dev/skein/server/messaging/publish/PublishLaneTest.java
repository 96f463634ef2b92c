package dev.skein.server.messaging.publish;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.ReceiptRun;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.PublishOutcome.Accepted;
import dev.skein.replication.PublishOutcome.Refused;
import dev.skein.server.loopback.LoopbackReplication;
import dev.skein.server.loopback.LoopbackShard;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.peer.locate.LeaderDirectory;
import dev.skein.server.peer.locate.Neighbours;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublishLaneTest {

    private static final ShardId SHARD = new ShardId("default", 0);
    private static final NodeId SELF = new NodeId("self");
    private static final NodeId OLD = new NodeId("old");
    private static final NodeId NEW = new NodeId("new");
    private static final ByteString PRODUCER = ByteString.copyFromUtf8("0123456789abcdef");

    private final ManualLoop loop = new ManualLoop();
    private final Gossip gossip = new Gossip();
    private final Wire wire = new Wire();
    private final List<String> answers = new ArrayList<>();
    private final long startMillis = loop.wallMillis();
    private PublishLane lane = lane(List.of());
    private ByteString producer = PRODUCER;

    private PublishLane lane(List<LoopbackShard> shards) {
        return lane(shards, wire);
    }

    private PublishLane lane(List<LoopbackShard> shards, Proposals proposals) {
        LoopbackReplication replication = new LoopbackReplication(SELF, shards);
        LeaderDirectory leaders = new LeaderDirectory(SELF, replication, gossip, new ShardMap(), loop);
        return new PublishLane(SHARD, new Sender(), proposals, leaders, loop, loop, new Random(1));
    }

    @Test
    void pipelinesInOrder() {
        submit(1);
        submit(2);
        submit(3);
        assertEquals(List.of("1@old", "2@old", "3@old"), wire.sent);
    }

    @Test
    void resendsEverythingUnansweredInOrderAfterTheStreamBroke() {
        submit(1);
        submit(2);
        submit(3);
        wire.accept(1);
        gossip.leader = NEW;
        wire.refuse(2, Reason.REASON_OUTCOME_UNKNOWN);
        wire.refuse(3, Reason.REASON_OUTCOME_UNKNOWN);
        submit(4);
        loop.advance(200);
        assertEquals(List.of("2@new", "3@new", "4@new"), wire.sent.subList(3, 6));
        wire.accept(2);
        wire.accept(3);
        wire.accept(4);
        assertEquals(List.of("1 ok", "2 ok", "3 ok", "4 ok"), answers);
    }

    @Test
    void sendsToTheCandidateThatGotTheLocalVote() {
        try (LoopbackShard shard = new LoopbackShard(SHARD)) {
            shard.addReplica(SELF);
            shard.leader(OLD);
            lane = lane(List.of(shard));
            submit(1);
            loop.advance(700);

            shard.vote(NEW);
            lane.tick();
            loop.advance(1);
            submit(2);

            assertEquals(List.of("1@old", "1@new", "2@new"), wire.sent);
        }
    }

    @Test
    void followsTheHintAtOnce() {
        submit(1);
        wire.refuse(1, Reason.REASON_NOT_LEADER, Map.of("leader", "new"));
        loop.advance(1);
        assertEquals(List.of("1@old", "1@new"), wire.sent);
    }

    @Test
    void waitsWhileThereIsNoLeaderAndSendsWhenThereIsOne() {
        gossip.leader = null;
        submit(1);
        submit(2);
        loop.advance(1_000);
        assertEquals(List.of(), wire.sent);
        gossip.leader = NEW;
        loop.advance(300);
        assertEquals(List.of("1@new", "2@new"), wire.sent);
    }

    @Test
    void whoHearsOfLeadersGoesToTheNextOneAtOnceHoweverOftenItWasRefused() {
        try (LoopbackShard shard = new LoopbackShard(SHARD)) {
            shard.addReplica(SELF);
            shard.leader(OLD);
            lane = lane(List.of(shard));
            submit(1);
            for (int times = 1; times <= 6; times++) {
                wire.refuse(1, Reason.REASON_NO_LEADER);
                loop.advance(175);
                assertEquals(1 + times, wire.sent.size(), "asked again once it may lead again");
            }
            wire.refuse(1, Reason.REASON_NO_LEADER);
            loop.advance(50);
            shard.leader(NEW);
            loop.advance(25);
            assertEquals("1@new", wire.sent.get(wire.sent.size() - 1));
        }
    }

    @Test
    void whoPublishesIsToldOfOverloadAtOnce() {
        submit(1);
        wire.refuse(1, Reason.REASON_OVERLOADED);
        assertEquals(List.of("1 OVERLOADED"), answers);
        loop.advance(1_000);
        assertEquals(List.of("1@old"), wire.sent);
    }

    /** Said before anybody looked whether it is there. */
    @Test
    void butNotWhenAnEarlierAttemptMayHaveBeenTaken() {
        submit(1);
        wire.refuse(1, Reason.REASON_OUTCOME_UNKNOWN);
        loop.advance(200);
        wire.refuse(1, Reason.REASON_OVERLOADED);
        loop.advance(200);
        wire.accept(1);
        assertEquals(List.of("1 ok"), answers);
        assertEquals(3, wire.sent.size());
    }

    @Test
    void recallsWhatASilentOldLeaderHolds() {
        submit(1);
        submit(2);
        gossip.leader = NEW;
        loop.advance(100);
        lane.tick();
        loop.advance(1);
        assertEquals(List.of("1@new", "2@new"), wire.sent.subList(2, 4));
    }

    @Test
    void takesALateAcknowledgementOfARecalledAttempt() {
        submit(1);
        gossip.leader = NEW;
        loop.advance(100);
        lane.tick();
        wire.accept(1);
        assertEquals(List.of("1 ok"), answers);
        loop.advance(1_000);
        assertEquals(List.of("1@old"), wire.sent);
    }

    @Test
    void ignoresALateRefusalOfARecalledAttempt() {
        submit(1);
        Consumer<PublishOutcome> first = wire.pending.get(1L);
        gossip.leader = NEW;
        loop.advance(100);
        lane.tick();
        loop.advance(1);
        first.accept(new Refused(Errors.of(Reason.REASON_CONDITION_FAILED, "late")));
        loop.run();
        assertEquals(List.of(), answers);
        wire.accept(1);
        assertEquals(List.of("1 ok"), answers);
    }

    @Test
    void aGapBehindAnUnansweredPublishIsNoError() {
        submit(1);
        submit(2);
        wire.refuse(1, Reason.REASON_NOT_LEADER);
        wire.refuse(2, Reason.REASON_SEQUENCE_GAP);
        loop.advance(300);
        assertEquals(List.of("1@old", "2@old"), wire.sent.subList(2, 4));
        wire.accept(1);
        wire.accept(2);
        assertEquals(List.of("1 ok", "2 ok"), answers);
    }

    @Test
    void aSteadyPublisherStopsRetryingAfterOneRefusal() {
        SlowShard shard = new SlowShard(200, 10);
        lane = lane(List.of(), shard);

        for (int sequence = 1; sequence <= 200; sequence++) {
            submit(sequence);
            tickUntil(sequence * 50L);
        }
        tickUntil(11_000);

        assertEquals(IntStream.rangeClosed(1, 200).mapToObj(n -> n + " ok").toList(), answers);
        assertEquals(List.of(10L, 11L, 12L, 13L), shard.refused, "only those sent within one commit");
    }

    @Test
    void sendsNothingPastAPublishThatOvertookAResend() {
        overtakeTheFirst(5_000);
        assertEquals(List.of("1@old", "2@old", "1@old"), wire.sent);

        wire.refuse(2, Reason.REASON_SEQUENCE_GAP);
        loop.advance(1);

        assertEquals(List.of("2@old", "3@old"), wire.sent.subList(3, 5));
    }

    @Test
    void continuesWhenTheOvertakerIsAcceptedAfterAll() {
        overtakeTheFirst(5_000);

        wire.accept(2);
        loop.advance(1);

        assertEquals(List.of("1@old", "2@old", "1@old", "3@old"), wire.sent);
    }

    @Test
    void continuesWhenTheOvertakersDeadlinePasses() {
        overtakeTheFirst(1_000);

        tickUntil(1_100);

        assertEquals(List.of("2 OUTCOME_UNKNOWN"), answers);
        assertEquals(List.of("1@old", "2@old", "1@old", "3@old"), wire.sent);
    }

    @Test
    void recallsAnOvertakerFromAnOldLeader() {
        overtakeTheFirst(5_000);

        gossip.leader = NEW;
        tickUntil(400);

        assertEquals(List.of("1@new", "2@new", "3@new"), wire.sent.subList(3, 6));
    }

    @Test
    void aResendHoldsNothingBackWithoutAProducer() {
        producer = ByteString.EMPTY;

        overtakeTheFirst(5_000);

        assertEquals(List.of("1@old", "2@old", "1@old", "3@old"), wire.sent);
    }

    /** The first publish is resent while the second is in flight, and then a third arrives. */
    private void overtakeTheFirst(long secondTimeoutMillis) {
        submit(1);
        submit(2, true, secondTimeoutMillis);
        wire.refuse(1, Reason.REASON_OUTCOME_UNKNOWN);
        loop.advance(200);
        submit(3);
    }

    @Test
    void aGapWithNothingBeforeItIsToldToTheClient() {
        submit(5);
        wire.refuse(5, Reason.REASON_SEQUENCE_GAP);
        assertEquals(List.of("5 SEQUENCE_GAP"), answers);
    }

    @Test
    void neverRepeatsWhatIsNotRepeatable() {
        submit(1, false, 5_000);
        wire.refuse(1, Reason.REASON_OUTCOME_UNKNOWN);
        loop.advance(1_000);
        assertEquals(List.of("1@old"), wire.sent);
        assertEquals(List.of("1 OUTCOME_UNKNOWN"), answers);
    }

    @Test
    void aFullDiskSaysNothingOfAnEarlierAttempt() {
        submit(1);
        wire.refuse(1, Reason.REASON_OUTCOME_UNKNOWN);
        loop.advance(300);
        wire.refuse(1, Reason.REASON_DISK_FULL);
        submit(2);
        wire.refuse(2, Reason.REASON_DISK_FULL);
        assertEquals(List.of("1 OUTCOME_UNKNOWN", "2 DISK_FULL"), answers);
    }

    /** The first attempt is delayed on its link. It applies if the gap is filled before it arrives. */
    @Test
    void aGapIsAnUnknownOutcomeWhileAnEarlierAttemptMayArrive() {
        submit(5);
        gossip.leader = NEW;
        tickUntil(100);
        wire.refuse(5, Reason.REASON_SEQUENCE_GAP);
        assertEquals(List.of("5@old", "5@new"), wire.sent);
        assertEquals(List.of("5 OUTCOME_UNKNOWN"), answers);
    }

    @ParameterizedTest
    @CsvSource({
        "true, UNKNOWN_PRODUCER, OUTCOME_UNKNOWN",
        "true, WRONG_EPOCH, OUTCOME_UNKNOWN",
        "true, UNKNOWN_NAMESPACE, OUTCOME_UNKNOWN",
        "true, SEQUENCE_REUSED, SEQUENCE_REUSED",
        "true, SEQUENCE_TOO_OLD, SEQUENCE_TOO_OLD",
        "true, CONDITION_FAILED, CONDITION_FAILED",
        "true, MESSAGE_ID_CONFLICT, MESSAGE_ID_CONFLICT",
        "true, TARGET_NOT_FOUND, TARGET_NOT_FOUND",
        "true, NOT_AUTHOR, NOT_AUTHOR",
        "true, VERSION_CONFLICT, VERSION_CONFLICT",
        "true, TOO_MANY_CHANGES, TOO_MANY_CHANGES",
        "false, CONDITION_FAILED, OUTCOME_UNKNOWN",
        "false, TARGET_NOT_FOUND, OUTCOME_UNKNOWN"
    })
    void afterAnUnknownAttemptOnlyARefusalThatConsumedTheSequenceIsAFailure(
            boolean withProducer, String refusal, String expected) {
        producer = withProducer ? PRODUCER : ByteString.EMPTY;
        submit(1);
        wire.refuse(1, Reason.REASON_OUTCOME_UNKNOWN);
        loop.advance(300);
        wire.refuse(1, Reason.valueOf("REASON_" + refusal));
        submit(2);
        wire.refuse(2, Reason.valueOf("REASON_" + refusal));
        assertEquals(List.of("1 " + expected, "2 " + refusal), answers);
    }

    @Test
    void repeatsWhatIsNotRepeatableWhenNothingWasProposed() {
        submit(1, false, 5_000);
        wire.refuse(1, Reason.REASON_NOT_LEADER);
        loop.advance(300);
        assertEquals(List.of("1@old", "1@old"), wire.sent);
    }

    @Test
    void doesNotRecallWhatIsNotRepeatable() {
        submit(1, false, 5_000);
        gossip.leader = NEW;
        loop.advance(100);
        lane.tick();
        loop.advance(500);
        assertEquals(List.of("1@old"), wire.sent);
    }

    @Test
    void saysDeadlineWhenNothingWasEverProposed() {
        gossip.leader = null;
        submit(1, true, 400);
        loop.advance(500);
        lane.tick();
        assertEquals(List.of("1 DEADLINE"), answers);
    }

    @Test
    void saysUnknownWhenTheDeadlinePassesAfterSending() {
        submit(1, true, 400);
        loop.advance(500);
        lane.tick();
        assertEquals(List.of("1 OUTCOME_UNKNOWN"), answers);
        assertTrue(lane.isIdle());
    }

    @Test
    void saysUnknownWhenAnEarlierAttemptMayHaveBeenProposed() {
        submit(1, true, 400);
        gossip.leader = null;
        wire.refuse(1, Reason.REASON_OUTCOME_UNKNOWN);
        loop.advance(500);
        lane.tick();
        assertEquals(List.of("1 OUTCOME_UNKNOWN"), answers);
    }

    @Test
    void everyDeadlineIsKeptWhateverTheOrderOfArrival() {
        gossip.leader = null;
        submit(1, true, 5_000);
        submit(2, true, 400);
        submit(3, true, 900);
        tickUntil(500);
        assertEquals(List.of("2 DEADLINE"), answers);
        submit(4, true, 200);
        tickUntil(800);
        assertEquals(List.of("2 DEADLINE", "4 DEADLINE"), answers);
        tickUntil(1_000);
        assertEquals("3 DEADLINE", answers.get(2));
        tickUntil(4_900);
        assertEquals(3, answers.size());
        tickUntil(5_100);
        assertEquals("1 DEADLINE", answers.get(3));
        assertTrue(lane.isIdle());
    }

    @Test
    void recallsFromTheOldLeaderThoughTheNewOneHasSomeToo() {
        submit(1);
        gossip.leader = NEW;
        submit(2);
        tickUntil(100);
        assertEquals(List.of("1@old", "2@new", "1@new"), wire.sent);
    }

    @Test
    void recallsWhatTwoOldLeadersHold() {
        submit(1, false, 5_000);
        submit(2);
        gossip.leader = NEW;
        tickUntil(100);
        submit(3);
        assertEquals(List.of("2@new", "3@new"), wire.sent.subList(2, 4));
        tickUntil(200);
        gossip.leader = new NodeId("newest");
        tickUntil(300);
        assertEquals(List.of("2@newest", "3@newest"), wire.sent.subList(4, 6));
        wire.accept(1);
        tickUntil(400);
        gossip.leader = OLD;
        tickUntil(500);
        assertEquals(List.of("2@old", "3@old"), wire.sent.subList(6, 8));
        assertEquals(List.of("1 ok"), answers);
    }

    @Test
    void asksWhoLeadsWhenTheLeaderIsSilent() {
        submit(1);
        loop.advance(400);
        lane.tick();
        assertEquals(1, wire.inquiries);
    }

    /** As the publisher ticks its lanes. */
    private void tickUntil(long millis) {
        while (loop.wallMillis() < startMillis + millis) {
            loop.advance(50);
            lane.tick();
        }
        loop.run();
    }

    private void submit(long sequence) {
        submit(sequence, true, 5_000);
    }

    private void submit(long sequence, boolean repeatable, long timeoutMillis) {
        CheckedPublish publish = new CheckedPublish(SHARD, section(sequence), repeatable, timeoutMillis);
        lane.submit(new PendingPublish(
                publish, new PublishTrace(loop::nanoTime), outcome -> answers.add(sequence + " " + word(outcome))));
    }

    private SectionView section(long sequence) {
        try {
            return SectionView.of(PublishSection.newBuilder()
                    .setProducer(producer)
                    .setFirstSequence(sequence)
                    .addChannels(SectionChannel.newBuilder()
                            .setChannel("default:room")
                            .addMessages(MessageBody.getDefaultInstance().toByteString()))
                    .build()
                    .toByteString());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static String word(PublishOutcome outcome) {
        return outcome instanceof Refused refused
                ? Errors.shortName(refused.error().getReason())
                : "ok";
    }

    /** What was sent where, and the answers the test owes. */
    private final class Wire implements Proposals {

        private final List<String> sent = new ArrayList<>();
        private final Map<Long, Consumer<PublishOutcome>> pending = new HashMap<>();
        private int inquiries;

        @Override
        public void propose(
                NodeId target, ShardId shard, Sender sender, SectionView section, Consumer<PublishOutcome> whenDone) {
            sent.add(section.firstSequence() + "@" + target);
            pending.put(section.firstSequence(), whenDone);
        }

        @Override
        public void inquire(ShardId shard) {
            inquiries++;
        }

        void accept(long sequence) {
            answer(
                    sequence,
                    new Accepted(
                            List.of(ReceiptRun.newBuilder().addSerials(sequence).build())));
        }

        void refuse(long sequence, Reason reason) {
            refuse(sequence, reason, Map.of());
        }

        void refuse(long sequence, Reason reason, Map<String, String> metadata) {
            answer(sequence, new Refused(Errors.of(reason, "scripted", metadata)));
        }

        private void answer(long sequence, PublishOutcome outcome) {
            pending.get(sequence).accept(outcome);
            loop.run();
        }
    }

    /** Takes sequences in order, responds after a commit's time, and loses the first attempt of one sequence. */
    private final class SlowShard implements Proposals {

        private final List<Long> refused = new ArrayList<>();
        private final long commitMillis;
        private final long lostSequence;
        private long last;

        SlowShard(long commitMillis, long lostSequence) {
            this.commitMillis = commitMillis;
            this.lostSequence = lostSequence;
        }

        @Override
        public void propose(
                NodeId target, ShardId shard, Sender sender, SectionView section, Consumer<PublishOutcome> whenDone) {
            PublishOutcome outcome = decide(section.firstSequence());
            loop.schedule(commitMillis, () -> whenDone.accept(outcome));
        }

        private PublishOutcome decide(long sequence) {
            boolean lost = sequence == lostSequence && refused.isEmpty();
            if (lost || sequence > last + 1) {
                refused.add(sequence);
                return new Refused(Errors.of(lost ? Reason.REASON_OUTCOME_UNKNOWN : Reason.REASON_SEQUENCE_GAP, "no"));
            }
            last = Math.max(last, sequence);
            return new Accepted(
                    List.of(ReceiptRun.newBuilder().addSerials(sequence).build()));
        }

        @Override
        public void inquire(ShardId shard) {}
    }

    /** Gossip says what the test says. */
    private static final class Gossip implements Neighbours {

        private @Nullable NodeId leader = OLD;

        @Override
        public Optional<NodeId> leaderOf(ShardId shard) {
            return Optional.ofNullable(leader);
        }

        @Override
        public boolean reachable(NodeId node) {
            return true;
        }

        @Override
        public long rttMicros(String region) {
            return 0;
        }
    }
}
