package dev.skein.server.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.ReplicationException;
import dev.skein.server.loopback.LoopbackReplication;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.peer.locate.Locations;
import dev.skein.server.peer.locate.Neighbours;
import dev.skein.server.peer.locate.PeerChannels;
import dev.skein.wire.Errors;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerCallsTest {
    private static final NodeId SELF = new NodeId("self");
    private static final ShardId SHARD = new ShardId("chat", 0);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final ManualLoop loop = new ManualLoop();
    private final LoopbackReplication replication = new LoopbackReplication(SELF, List.of());
    private final Set<String> suspects = new HashSet<>();
    private final Locations locations = new Locations(SELF, replication, new Gossip(), loop);
    // No request is sent on these channels, so they never connect.
    private final PeerChannels channels = new PeerChannels(
            locations.shards()::addressOf,
            address -> NettyChannelBuilder.forTarget(address).usePlaintext().build());
    private final PeerCalls calls = new PeerCalls(locations, channels, loop::schedule, loop);
    private final List<String> asked = new ArrayList<>();
    private final List<Duration> timeouts = new ArrayList<>();

    @BeforeEach
    void placeTheShard() {
        replication.control(state(false));
    }

    @AfterEach
    void close() {
        channels.close();
    }

    @Test
    void followsTheHintOfAFormerLeader() {
        Error moved = Errors.of(Reason.REASON_NOT_LEADER, "moved", Map.of("leader", "middle"));

        assertEquals("middle", result(calls.atLeader(SHARD, PeerCall.write(TIMEOUT, after(Errors.toStatus(moved))))));
        assertEquals(List.of("far", "middle"), asked);
        assertEquals(List.of(TIMEOUT, TIMEOUT.minusMillis(Attempts.PAUSE_MILLIS)), timeouts);
    }

    @Test
    void aLostWriteHasAnUnknownOutcomeAndALostReadIsNotConfirmed() {
        assertEquals(
                Reason.REASON_OUTCOME_UNKNOWN, reason(calls.atLeader(SHARD, PeerCall.write(TIMEOUT, always(lost())))));
        assertEquals(
                Reason.REASON_READ_NOT_CONFIRMED,
                reason(calls.atReplica(SHARD, PeerCall.read(TIMEOUT, always(lost())))));
    }

    @Test
    void readsFromTheLeaderWhileNoPlacedReplicaServes() {
        ControlState.Builder moving = state(false).toBuilder();
        moving.getNamespacesBuilder(0).getPlacementsBuilder(0).clearVoters().addVoters("near");
        replication.control(moving.build());
        Error copying = Errors.of(Reason.REASON_NO_REPLICA, "copying");

        assertEquals("far", result(calls.atReplica(SHARD, PeerCall.read(TIMEOUT, after(Errors.toStatus(copying))))));
        assertEquals(List.of("near", "far"), asked);
    }

    @Test
    void laterRefusalsDoNotMakeALostWriteDefinite() {
        for (Reason later : List.of(Reason.REASON_NO_LEADER, Reason.REASON_NOT_FOUND)) {
            Throwable[] failures = Stream.concat(
                            Stream.of(lost()),
                            Stream.generate(() -> refusal(later)).limit(100))
                    .toArray(Throwable[]::new);
            assertEquals(
                    Reason.REASON_OUTCOME_UNKNOWN,
                    reason(calls.atLeader(SHARD, PeerCall.write(TIMEOUT, after(failures)))));
        }
    }

    @Test
    void aWriteThatWasOnlyRefusedFailsWithTheLastRefusal() {
        CompletableFuture<String> call =
                calls.atLeader(SHARD, PeerCall.write(TIMEOUT, always(refusal(Reason.REASON_NO_LEADER))));

        loop.advance(TIMEOUT.toMillis() - 200);
        assertFalse(call.isDone());
        assertEquals(Reason.REASON_NO_LEADER, reason(call));
    }

    @Test
    void aFinalRefusalIsNotRepeated() {
        assertEquals(
                Reason.REASON_WRONG_EPOCH,
                reason(calls.atReplica(SHARD, PeerCall.read(TIMEOUT, after(refusal(Reason.REASON_WRONG_EPOCH))))));
        assertEquals(List.of("near"), asked);
    }

    @Test
    void aCallThatMustNotBeRepeatedIsSentOnce() {
        assertEquals(
                Reason.REASON_OUTCOME_UNKNOWN,
                reason(calls.atLeader(
                        SHARD, PeerCall.write(TIMEOUT, after(lost())).once())));
        assertEquals(List.of("far"), asked);
    }

    @Test
    void aLeaderThatRefusesSuchACallKeepsItsPublishes() {
        calls.atLeader(
                SHARD,
                PeerCall.write(TIMEOUT, after(refusal(Reason.REASON_NOT_LEADER)))
                        .once());

        assertEquals(Optional.of(new NodeId("far")), locations.leaders().target(SHARD));
    }

    @Test
    void replicasAreTriedNearestFirstAndSuspectsLast() {
        suspects.add("near");
        PeerCall<String> call = PeerCall.read(TIMEOUT, after(refusal(Reason.REASON_STARTING), lost(), lost()))
                .oncePerNode();

        assertEquals(Reason.REASON_STARTING, reason(calls.atReplica(SHARD, call)));
        assertEquals(List.of("middle", "far", "near"), asked);
    }

    @Test
    void aReplicaThatDidNotRespondIsAvoidedForAWhile() {
        calls.atReplica(SHARD, PeerCall.read(TIMEOUT, after(lost())).oncePerNode());

        assertEquals("middle", result(calls.atReplica(SHARD, PeerCall.read(TIMEOUT, after()))));
        assertEquals("near", result(calls.atReplica(SHARD, PeerCall.read(TIMEOUT, after()))));
    }

    @Test
    void reachesANamespaceThatClientsCannotSeeYet() {
        replication.control(state(true));
        suspects.add("far");

        assertTrue(locations.shards().namespace("chat").isEmpty());
        assertEquals("middle", result(calls.atLeader(SHARD, PeerCall.write(TIMEOUT, after()))));
    }

    @Test
    void aLocalAttemptEndsAtTheTimeout() {
        PeerCall<String> call = PeerCall.write(TIMEOUT, after()).locally(CompletableFuture::new);

        assertEquals(Reason.REASON_OUTCOME_UNKNOWN, reason(calls.atNode(SELF, call)));
        assertEquals(List.of(), asked);
    }

    @Test
    void namesTheNodesThatDidNotRespond() {
        List<NodeId> nodes =
                Stream.of("near", "self", "far", "stranger").map(NodeId::new).toList();
        PeerCall<String> call =
                PeerCall.read(TIMEOUT, after(lost())).locally(() -> CompletableFuture.completedFuture("here"));

        assertEquals(
                new PeerCalls.Responses<>(Map.of("far", "far", "self", "here"), List.of("near", "stranger")),
                result(calls.atEach(nodes, call)));
    }

    @Test
    void theCallersCancellationDoesNotReachTheAttempt() throws Exception {
        try (Context.CancellableContext caller = Context.current().withCancellation()) {
            caller.cancel(null);
            PeerCall<Boolean> call = PeerCall.read(
                    TIMEOUT,
                    peer -> CompletableFuture.completedFuture(Context.current().isCancelled()));
            assertFalse(result(caller.call(() -> calls.atReplica(SHARD, call))));
        }
    }

    /** Fails in these ways, and then responds with the node's name. */
    private Function<Peer, CompletableFuture<String>> after(Throwable... failures) {
        Iterator<Throwable> next = List.of(failures).iterator();
        return peer -> {
            asked.add(peer.node().value());
            timeouts.add(peer.timeout());
            return next.hasNext()
                    ? CompletableFuture.failedFuture(next.next())
                    : CompletableFuture.completedFuture(peer.node().value());
        };
    }

    private static Function<Peer, CompletableFuture<String>> always(Throwable failure) {
        return peer -> CompletableFuture.failedFuture(failure);
    }

    private static Throwable lost() {
        return Status.UNAVAILABLE.asRuntimeException();
    }

    private static Throwable refusal(Reason reason) {
        return new ReplicationException(reason, "refused");
    }

    private <T> T result(CompletableFuture<T> call) {
        loop.advance(TIMEOUT.toMillis());
        assertTrue(call.isDone());
        return call.join();
    }

    private Reason reason(CompletableFuture<?> call) {
        Throwable failure =
                assertThrows(CompletionException.class, () -> result(call)).getCause();
        return assertInstanceOf(ReplicationException.class, failure).error().getReason();
    }

    private static ControlState state(boolean restoring) {
        ControlState.Builder state =
                ControlState.newBuilder().setFeatureLevel(FeatureLevel.SERVED).setVersion(1);
        Stream.of("self", "near", "middle", "far")
                .forEach(node ->
                        state.addNodesBuilder().setNode(node).setRegion(node).setPeerAddress("127.0.0.1:1"));
        Namespace.Builder chat = state.addNamespacesBuilder().setRestoring(restoring);
        chat.getSpecBuilder().setName("chat").setShards(1);
        chat.addPlacementsBuilder().addAllVoters(List.of("far", "middle", "near"));
        return state.build();
    }

    private final class Gossip implements Neighbours {
        @Override
        public Optional<NodeId> leaderOf(ShardId shard) {
            return Optional.of(new NodeId("far")).filter(this::reachable);
        }

        @Override
        public boolean reachable(NodeId node) {
            return !suspects.contains(node.value());
        }

        @Override
        public long rttMicros(String region) {
            return List.of("self", "near", "middle", "far").indexOf(region);
        }
    }
}
