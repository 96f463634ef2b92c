package dev.skein.client.internal.grpc;

import dev.skein.client.balancer.Balancer;
import dev.skein.client.balancer.BalancerChange;
import dev.skein.client.balancer.BalancerStatus;
import dev.skein.proto.admin.v1.BalancerGrpc;
import dev.skein.proto.admin.v1.BalancerSettings;
import dev.skein.proto.admin.v1.ConfigureBalancerRequest;
import dev.skein.proto.admin.v1.GetBalancerRequest;
import dev.skein.proto.admin.v1.ShardMove;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends the balancer's requests, and translates its status. */
public final class BalancerRequests implements Balancer {

    private final AdminCalls calls;

    public BalancerRequests(AdminCalls calls) {
        this.calls = calls;
    }

    @Override
    public CompletableFuture<BalancerStatus> status() {
        return calls.<dev.skein.proto.admin.v1.BalancerStatus>send(
                        true,
                        (channel, millis, response) -> BalancerGrpc.newStub(channel)
                                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                                .getBalancer(GetBalancerRequest.getDefaultInstance(), response))
                .thenApply(BalancerRequests::translate);
    }

    @Override
    public CompletableFuture<BalancerStatus> pause() {
        return send(ConfigureBalancerRequest.newBuilder().setPaused(true).build());
    }

    @Override
    public CompletableFuture<BalancerStatus> resume() {
        return send(ConfigureBalancerRequest.newBuilder().setPaused(false).build());
    }

    @Override
    public CompletableFuture<BalancerStatus> configure(BalancerChange change) {
        ConfigureBalancerRequest.Builder request = ConfigureBalancerRequest.newBuilder();
        change.movesMax().ifPresent(request::setMovesMax);
        change.deadAfter().ifPresent(time -> request.setDeadAfterMs(TimeUnit.MILLISECONDS.convert(time)));
        return send(request.build());
    }

    private CompletableFuture<BalancerStatus> send(ConfigureBalancerRequest request) {
        return calls.<dev.skein.proto.admin.v1.BalancerStatus>send(
                        true,
                        (channel, millis, response) -> BalancerGrpc.newStub(channel)
                                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                                .configureBalancer(request, response))
                .thenApply(BalancerRequests::translate);
    }

    static BalancerStatus translate(dev.skein.proto.admin.v1.BalancerStatus status) {
        BalancerSettings settings = status.getSettings();
        BalancerStatus.State state = switch (status.getState()) {
            case BALANCER_STATE_OFF -> BalancerStatus.State.OFF;
            case BALANCER_STATE_BALANCED -> BalancerStatus.State.BALANCED;
            case BALANCER_STATE_MOVING -> BalancerStatus.State.MOVING;
            case BALANCER_STATE_WAITING -> BalancerStatus.State.WAITING;
            case BALANCER_STATE_PAUSED -> BalancerStatus.State.PAUSED;
            default -> BalancerStatus.State.UNKNOWN;
        };
        return new BalancerStatus(
                state,
                status.getDetail(),
                status.getLeader(),
                new BalancerStatus.Settings(
                        settings.getPaused(), settings.getMovesMax(), Duration.ofMillis(settings.getDeadAfterMs())),
                status.getMovesList().stream().map(BalancerRequests::move).toList(),
                status.getMovesRunning(),
                status.getMovesPending(),
                status.getAbsentList().stream()
                        .map(node -> new BalancerStatus.AbsentNode(
                                node.getNode(),
                                Duration.ofMillis(node.getSilentMs()),
                                node.getDead(),
                                node.getRegionLost()))
                        .toList());
    }

    private static BalancerStatus.Move move(ShardMove move) {
        BalancerStatus.Phase phase = switch (move.getPhase()) {
            case MOVE_PHASE_COPYING -> BalancerStatus.Phase.COPYING;
            case MOVE_PHASE_SWITCHING -> BalancerStatus.Phase.SWITCHING;
            case MOVE_PHASE_BLOCKED -> BalancerStatus.Phase.BLOCKED;
            default -> BalancerStatus.Phase.UNKNOWN;
        };
        return new BalancerStatus.Move(
                move.getNamespace(),
                move.getShard(),
                move.getFromList(),
                move.getToList(),
                phase,
                move.getBytesDone(),
                move.getBytesTotal(),
                Duration.ofMillis(move.getAgeMs()),
                move.getReason());
    }
}
