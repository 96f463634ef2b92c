package dev.skein.server.peer;

import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.ProposeControlRequest;
import dev.skein.proto.node.v1.ProposeControlResponse;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.FeatureGate;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Carries a change to the control group's leader, wherever it is. While there is no leader, or the one asked isn't it any more, it
 * asks again until the deadline. All commands may be applied twice without harm, so an unknown outcome is retried too; a creation
 * that turns out to exist after an unknown outcome counts as made.
 */
public final class ControlPlane {

    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(3);

    private final Replication replication;
    private final PeerCalls peers;
    private final TimeSource time;
    private final Random random;
    private final ControlWatch watch;

    public ControlPlane(Replication replication, PeerCalls peers, TimeSource time, Random random) {
        this.replication = replication;
        this.peers = peers;
        this.time = time;
        this.random = random;
        this.watch = new ControlWatch(replication);
    }

    /**
     * Proposes a change.
     *
     * @param command without id and time, which are added here
     * @return completes when this node knows the state with the change in it; fails with {@link ReplicationException}
     */
    public CompletableFuture<Void> propose(ControlCommand.Builder command) {
        try {
            // The leader checks too, but a leader of an earlier release would ignore what it does not know.
            FeatureGate.require(replication.control(), command.build());
        } catch (ReplicationException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        ControlCommand complete = command.setCommandId(random.nextLong())
                .setTimeMs(time.wallMillis())
                .build();
        var request = ProposeControlRequest.newBuilder().setCommand(complete).build();
        PeerCall<Long> call = PeerCall.write(
                        PATIENCE,
                        leader -> leader.call(
                                        NodeServiceGrpc.getProposeControlMethod(),
                                        request,
                                        ProposeControlResponse::getError)
                                .thenApply(ProposeControlResponse::getVersion))
                .locally(() -> replication.proposeControl(complete))
                .attemptTimeout(ATTEMPT_TIMEOUT)
                .whenRefusedAfterUnknown(error -> showsEffect(complete, error)
                        ? Optional.of(replication.control().getVersion())
                        : Optional.empty());
        return peers.atControlLeader(call)
                .thenCompose(version -> watch.reached(version).orTimeout(5, TimeUnit.SECONDS));
    }

    /** The time that a command would get now. */
    public long wallMillis() {
        return time.wallMillis();
    }

    /** Whether this node leads the control group. */
    public boolean leads() {
        return replication
                .controlLeader()
                .filter(peers.locations().self()::equals)
                .isPresent();
    }

    /** Whether a command would be refused like this after it has taken effect. */
    private static boolean showsEffect(ControlCommand command, Error error) {
        return switch (error.getReason()) {
            case REASON_ALREADY_EXISTS -> true;
            case REASON_NOT_FOUND ->
                command.hasRemoveNode() || command.getChangeGroup().hasDelete();
            case REASON_UNKNOWN_NAMESPACE -> command.hasDeleteNamespace();
            default -> false;
        };
    }
}
