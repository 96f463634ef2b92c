package dev.skein.systemtests.faults.change;

import dev.skein.local.check.Target;
import dev.skein.local.launch.Scaling;
import dev.skein.local.process.ClusterException;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.BalancerGrpc;
import dev.skein.proto.admin.v1.BalancerState;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.admin.v1.GetBalancerRequest;
import dev.skein.proto.admin.v1.ListNamespacesRequest;
import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.environment.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * What one change works with: requests, waiting, and recording measurements.
 *
 * @param name of the round, for the report
 * @param slack multiplies every time limit
 */
record Step(Ground ground, String name, Disturbance disturbance, double slack, Consumer<Target> targets) {

    private static final long POLL_MILLIS = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(150);
    private static final Duration TIMEOUT_WITH_FAULTS = Duration.ofMinutes(5);

    /** Returns what is still missing, or an empty string. */
    @FunctionalInterface
    interface Condition {
        String missing() throws IOException;
    }

    /** A request that blocks until the change has happened. */
    @FunctionalInterface
    interface Request {
        void send() throws IOException;
    }

    Scaling scaling() {
        return ground.cluster().scaling();
    }

    /** After this time a change counts as stuck. */
    Duration timeout() {
        return Duration.ofMillis((long) ((disturbance.isOn() ? TIMEOUT_WITH_FAULTS : TIMEOUT).toMillis() * slack));
    }

    Placements placements() throws IOException {
        return new Placements(ground.cluster()
                .anyNode()
                .call(
                        channel -> AdminGrpc.newBlockingStub(channel)
                                .listNamespaces(ListNamespacesRequest.getDefaultInstance()),
                        timeout())
                .getNamespacesList());
    }

    void alter(AlterNamespaceRequest.Builder change) throws IOException, InterruptedException {
        insist(() -> ground.cluster()
                .anyNode()
                .call(channel -> AdminGrpc.newBlockingStub(channel).alterNamespace(change.build()), timeout()));
    }

    /** While a node is down, the cluster may rightly refuse a change. An operator would ask again. */
    void insist(Request request) throws IOException, InterruptedException {
        if (!disturbance.isOn()) {
            request.send();
            return;
        }
        await("the change is accepted", () -> {
            request.send();
            return "";
        });
    }

    /** Stops nodes that the cluster no longer needs. */
    void retire(List<String> nodes) throws IOException, InterruptedException {
        disturbance.spare(nodes);
        scaling().retire(nodes);
    }

    /** What the balancer still has to do. */
    String unbalanced() throws IOException {
        BalancerStatus status = ground.cluster()
                .anyNode()
                .call(
                        channel -> BalancerGrpc.newBlockingStub(channel)
                                .getBalancer(GetBalancerRequest.getDefaultInstance()),
                        timeout());
        return status.getState() == BalancerState.BALANCER_STATE_BALANCED
                ? ""
                : status.getState() + ", " + status.getMovesRunning() + " moves running, " + status.getMovesPending()
                        + " pending. " + status.getDetail();
    }

    void await(String what, Condition condition) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeout().toNanos();
        for (String missing = ask(condition); !missing.isEmpty(); missing = ask(condition)) {
            if (!Pause.upTo(POLL_MILLIS, deadline)) {
                throw new IOException("not within " + timeout().toSeconds() + " s: " + what + "; " + missing);
            }
        }
    }

    private static String ask(Condition condition) throws IOException {
        try {
            return condition.missing();
        } catch (ClusterException notNow) {
            return String.valueOf(notNow.getMessage());
        }
    }

    /** Records a value whose limit always holds. */
    void require(String what, double value, double limit) {
        Target target = new Target(name + ", " + what, value, limit);
        ground.progress().say("  " + target);
        targets.accept(target);
    }

    /** Records a value whose limit holds only without faults. */
    void expect(String what, double value, double limit) {
        require(what, value, disturbance.isOn() ? Double.POSITIVE_INFINITY : limit);
    }

    /** Records the seconds since an instant. The limit holds only without faults. */
    void expectSeconds(String until, long sinceNanos, double limit) {
        expect("seconds until " + until, (System.nanoTime() - sinceNanos) / 1e9, limit * slack);
    }

    void reportSeconds(String until, long sinceNanos) {
        expectSeconds(until, sinceNanos, Double.POSITIVE_INFINITY);
    }
}
