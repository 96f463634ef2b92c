package dev.skein.replication.control;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.JoinRequest;
import dev.skein.proto.replication.v1.JoinResponse;
import dev.skein.proto.replication.v1.MembershipGrpc;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.ProposeRequest;
import dev.skein.proto.replication.v1.RegisterNode;
import dev.skein.replication.Mutation;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.ReplicationException;
import dev.skein.wire.Errors;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a node with new storage takes its place: it must not vote under an identity that may have voted before.
 *
 * <p>It asks the control group's founding voters. If one knows this node under another storage, the node was wiped: it registers
 * its new storage, gets a new incarnation, and the leaders replace the old identity by the new one. If a majority of the founding voters
 * without this node answers, each knowing the state or never having promised anything (no term, no vote, no entry), and nobody knows this node's
 * storage, it is the founding member it seems to be: whoever was elected with its vote has the vote of a majority, one of which answered here.
 *
 * <p>A founding member that runs vouches for others as long as it has promised nothing: the first to decide can't be elected alone, and the
 * others need its word to follow.
 *
 * <p>That proof is needed only to take a founder's first identity. Registering is always safe, because it yields an
 * identity that nobody has used. So one response with a state is enough for a node that is no founder, and for any node
 * once the cluster is established: its feature level has risen, which needs every founder's registration, or it has
 * been recovered. The founders may be gone by then, so the seeds and the voters that a response names are asked too.
 *
 * <p>Blocks its caller, the starting thread, with a deadline on each call; repeats until it knows.
 */
public final class ClusterJoin {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);

    private static final long CALL_TIMEOUT_MILLIS = 2_000;
    private static final long PAUSE_MILLIS = 200;
    private static final int LOG_EVERY_ROUNDS = 25;

    /** How long others may take a dead process's link for a live one: longer than the silence that ends a link. */
    private static final long LINK_OF_DEAD_MILLIS_MAX = 3_000;

    /** Seeds that are asked in one round. */
    private static final int SEEDS_MAX = 32;

    private final JoinRequest request;
    private final ControlBirth birth;
    private final ReplicationConfig config;
    private final KnownMembers members;
    private final int storedLevel;
    private final Map<String, ManagedChannel> open = new LinkedHashMap<>();
    private int clusterLevel = FeatureLevel.INITIAL;

    /**
     * A join.
     *
     * @param request what this node says of itself
     * @param birth the founding nodes
     * @param config channels, which are closed when the join is done, clocks, and this node as it registers itself
     * @param members told what the others respond
     * @param storedLevel the feature level of this node's data directory
     */
    public ClusterJoin(
            JoinRequest request, ControlBirth birth, ReplicationConfig config, KnownMembers members, int storedLevel) {
        this.members = members;
        this.storedLevel = storedLevel;
        this.request = request;
        this.birth = birth;
        this.config = config;
    }

    /**
     * Finds out under which storage incarnation this node takes part.
     *
     * @param stillWanted asked between rounds; false ends the join
     * @return the incarnation
     * @throws ReplicationException CLUSTER_MISMATCH or DUPLICATE_NODE, or when no longer wanted
     */
    public long incarnation(BooleanSupplier stillWanted) {
        try {
            for (int round = 0; stillWanted.getAsBoolean(); round++) {
                List<JoinResponse> answers = withoutFenced(ask(round));
                checkNoDuplicate(answers);
                answers.forEach(members::learn);
                Optional<Long> decided = decide(answers);
                if (decided.isPresent()) {
                    return decided.get();
                }
                if (round % LOG_EVERY_ROUNDS == LOG_EVERY_ROUNDS - 1) {
                    logWaiting(answers);
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            open.values().forEach(ManagedChannel::shutdownNow);
        }
        throw givenUp();
    }

    /**
     * Fails if somebody says that this node doesn't belong; unreachable nodes are passed over. A duplicate is believed only when it stays:
     * this node may have been restarted elsewhere, and its old process's links may not be down yet.
     *
     * @param fence this storage's; it learns what the others have fenced
     * @param stillWanted asked between rounds; false ends the check
     * @return what those said that could be asked
     * @throws ReplicationException CLUSTER_MISMATCH, DUPLICATE_NODE or NOT_FOUND, or when no longer wanted
     */
    public List<JoinResponse> check(Fence fence, BooleanSupplier stillWanted) {
        long giveUpAt = config.time().nanoTime() + TimeUnit.MILLISECONDS.toNanos(LINK_OF_DEAD_MILLIS_MAX);
        try {
            for (int round = 0; ; round++) {
                Optional<List<JoinResponse>> answers = accepted(round, giveUpAt, fence);
                if (answers.isPresent()) {
                    checkNotRemoved(answers.get(), fence.incarnation());
                    return answers.get();
                }
                if (!stillWanted.getAsBoolean()) {
                    throw givenUp();
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw givenUp();
        } finally {
            open.values().forEach(ManagedChannel::shutdownNow);
        }
    }

    /** The highest committed feature level that any response has named. */
    public int clusterLevel() {
        return clusterLevel;
    }

    /** A state that is older than this storage may not know it yet. */
    private void checkNotRemoved(List<JoinResponse> answers, long incarnation) {
        Optional<ControlState> newest = newestState(answers);
        if (newest.isPresent()
                && !Mutation.OLD_VOTERS_UNFENCED.isOn()
                && newest.get().getVersion() >= incarnation
                && recordOfSelf(newest.get()).isEmpty()) {
            throw new ReplicationException(
                    Reason.REASON_NOT_FOUND,
                    "node: " + request.getNode()
                            + " was removed from the cluster (expected: a member, or an"
                            + " empty data directory to join again)");
        }
    }

    private Optional<List<JoinResponse>> accepted(int round, long giveUpAt, Fence fence) throws InterruptedException {
        try {
            checkNotFenced(fence);
            List<JoinResponse> answers = ask(round);
            answers.forEach(fence::learn);
            checkNotFenced(fence);
            answers.removeIf(fence::isFromFenced);
            checkNoDuplicate(answers);
            answers.stream().filter(fence::trusts).forEach(members::learn);
            return Optional.of(answers);
        } catch (ReplicationException refused) {
            boolean duplicate = refused.error().getReason() == Reason.REASON_DUPLICATE_NODE;
            if (!duplicate || config.time().nanoTime() - giveUpAt >= 0) {
                throw refused;
            }
            return Optional.empty();
        }
    }

    private static void checkNotFenced(Fence fence) {
        fence.ownExclusion().ifPresent(why -> {
            throw new ReplicationException(Reason.REASON_NOT_FOUND, why);
        });
    }

    private static List<JoinResponse> withoutFenced(List<JoinResponse> answers) {
        return answers.stream()
                .filter(answer ->
                        answers.stream().noneMatch(other -> Fence.isFromFenced(other.getFencedList(), answer)))
                .toList();
    }

    private void checkNoDuplicate(List<JoinResponse> answers) {
        for (JoinResponse answer : answers) {
            if (!answer.getLiveStorageId().isEmpty()) {
                throw duplicate(answer.getNode());
            }
        }
    }

    private static ReplicationException givenUp() {
        return new ReplicationException(Reason.REASON_STARTING, "join cancelled: the node is stopping");
    }

    private Optional<Long> decide(List<JoinResponse> answers) throws InterruptedException {
        Optional<NodeRecord> known = newestState(answers).flatMap(this::recordOfSelf);
        if (known.isPresent() && !known.get().getStorageId().isEmpty()) {
            return known.get().getStorageId().equals(request.getStorageId())
                    ? Optional.of(known.get().getStorageIncarnation())
                    : register(answers);
        }
        if (!isFounder()
                || isEstablished(members.state())
                || answers.stream().anyMatch(answer -> answer.getFencedCount() > 0)) {
            return register(answers);
        }
        if (proofs(answers) < proofsNeeded()) {
            return Optional.empty();
        }
        return known.isPresent() || newestState(answers).isEmpty() ? Optional.of(1L) : register(answers);
    }

    private boolean isFounder() {
        return recordOfSelf(birth.state()).isPresent();
    }

    private static boolean isEstablished(ControlState state) {
        return FeatureGate.level(state) > FeatureLevel.INITIAL;
    }

    private void logWaiting(List<JoinResponse> answers) {
        if (isFounder() && !isEstablished(members.state())) {
            LOG.info(
                    "joining {}: {} of {} other founding voters responded, {} needed; check that they run",
                    request.getClusterId(),
                    proofs(answers),
                    others(birth.voters()).size(),
                    proofsNeeded());
        } else {
            LOG.info(
                    "joining {}: {} of {} responded, and no control leader has registered this node; check the seeds",
                    request.getClusterId(),
                    answers.size(),
                    targets());
        }
    }

    // An answer proves something if its sender knows the state, or has promised nothing to anybody; one that voted, or
    // that restarts with a log, may know nothing yet of what was decided with its help.
    private long proofs(List<JoinResponse> answers) {
        return answers.stream()
                .filter(answer -> birth.voters().stream()
                        .anyMatch(voter -> voter.getNode().equals(answer.getNode())))
                .filter(answer -> answer.hasState() || answer.getFresh())
                .count();
    }

    // This node doesn't count: it may be the very one that voted before.
    private int proofsNeeded() {
        return Math.min(others(birth.voters()).size(), birth.voters().size() / 2 + 1);
    }

    private static Optional<ControlState> newestState(List<JoinResponse> answers) {
        return answers.stream()
                .filter(JoinResponse::hasState)
                .map(JoinResponse::getState)
                .max((a, b) -> Long.compare(a.getVersion(), b.getVersion()));
    }

    private Optional<NodeRecord> recordOfSelf(ControlState state) {
        return state.getNodesList().stream()
                .filter(node -> node.getNode().equals(request.getNode()))
                .findFirst();
    }

    // The control group's leader takes the registration; the next round reads the incarnation it gave.
    private Optional<Long> register(List<JoinResponse> answers) throws InterruptedException {
        ControlCommand command = config.command()
                .setRegisterNode(RegisterNode.newBuilder()
                        .setNode(config.self().toBuilder()
                                .setStorageIncarnation(0)
                                .setStorageId(request.getStorageId())))
                .build();
        List<NodeRecord> voters =
                newestState(answers).isPresent() ? ControlVoters.records(members.state(), birth) : List.of();
        for (String address : others(voters)) {
            try {
                MembershipGrpc.newBlockingStub(channel(address))
                        .withDeadlineAfter(CALL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .propose(ProposeRequest.newBuilder().setCommand(command).build());
                return Optional.empty();
            } catch (StatusRuntimeException notThere) {
                Error refusal = Errors.fromThrowable(notThere);
                if (refusal != null && isFinal(refusal.getReason())) {
                    throw new ReplicationException(refusal);
                }
                LOG.debug("registering at {}: {}", address, notThere.getMessage());
            }
        }
        return Optional.empty();
    }

    /** The region does not exist, or the id is registered in another region or zone. */
    private static boolean isFinal(Reason reason) {
        return reason == Reason.REASON_INVALID_ARGUMENT || reason == Reason.REASON_ALREADY_EXISTS;
    }

    /** Founders may have left a cluster at level 5, and their addresses may belong to somebody else. */
    private Set<String> targets() {
        Set<String> targets = new LinkedHashSet<>();
        List<String> seeds = new ArrayList<>(config.seeds().get());
        Collections.shuffle(seeds, config.random());
        seeds.stream().limit(SEEDS_MAX).forEach(targets::add);
        targets.remove(request.getPeerAddress());
        ControlState known = members.state();
        if (known.getVersion() > 0) {
            targets.addAll(others(ControlVoters.records(known, birth)));
        }
        if (targets.isEmpty() || Math.max(storedLevel, clusterLevel) < FeatureLevel.ELASTIC) {
            targets.addAll(others(birth.state().getNodesList()));
        }
        return targets;
    }

    /** Asks all targets at the same time. */
    private List<JoinResponse> ask(int round) throws InterruptedException {
        Map<String, Future<JoinResponse>> calls = new LinkedHashMap<>();
        for (String address : targets()) {
            calls.put(
                    address,
                    MembershipGrpc.newFutureStub(channel(address))
                            .withDeadlineAfter(CALL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                            .join(request));
        }
        // By node: one node may be reached at several addresses, and counts once.
        Map<String, JoinResponse> answers = new LinkedHashMap<>();
        Error mismatch = null;
        for (Map.Entry<String, Future<JoinResponse>> call : calls.entrySet()) {
            try {
                JoinResponse answer = call.getValue().get();
                answers.put(answer.getNode(), answer);
                clusterLevel = Math.max(clusterLevel, answer.getState().getFeatureLevel());
            } catch (ExecutionException failed) {
                Error refusal = Errors.fromThrowable(failed);
                if (refusal != null && refusal.getReason() == Reason.REASON_CLUSTER_MISMATCH) {
                    mismatch = refusal;
                }
                LOG.debug("joining, round {}: {}: {}", round, call.getKey(), failed.getMessage());
            }
        }
        answers.remove(request.getNode());
        // A stale seed may lead to another cluster. That is no reason to stop if this cluster responds too.
        if (mismatch != null && clusterLevel < FeatureLevel.ELASTIC) {
            throw new ReplicationException(mismatch);
        }
        return new ArrayList<>(answers.values());
    }

    private ReplicationException duplicate(String witness) {
        return new ReplicationException(
                Reason.REASON_DUPLICATE_NODE,
                "node: " + request.getNode() + " (expected: an id that no live node uses; " + witness
                        + " is linked to another node of that id)");
    }

    private List<String> others(List<NodeRecord> nodes) {
        return nodes.stream()
                .filter(node -> !node.getNode().equals(request.getNode()))
                .map(NodeRecord::getPeerAddress)
                .toList();
    }

    private ManagedChannel channel(String address) {
        return open.computeIfAbsent(address, config.channels());
    }
}
