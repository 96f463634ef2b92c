package dev.skein.server.admin;

import dev.skein.core.Backoff;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Replication;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.SmallCluster;
import dev.skein.server.config.ClusterConfig;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.PeerErrors;
import dev.skein.wire.Errors;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the configured namespaces into the control state: the control group's leader creates what is missing, with growing pauses,
 * until none is. Runs on the house thread, one attempt under way at a time.
 */
public final class Bootstrap {

    private static final Logger log = LoggerFactory.getLogger(Bootstrap.class);

    private static final long PAUSE_MILLIS_MIN = 100;

    private final ClusterConfig cluster;
    private final Replication replication;
    private final BooleanSupplier hasControlState;
    private final ControlPlane control;
    private final ScheduledExecutorService house;
    private final CountDownLatch complete = new CountDownLatch(1);
    private final Backoff backoff = Backoff.withoutJitter(Duration.ofMillis(200), Duration.ofSeconds(2));
    private String lastTold = "";

    public Bootstrap(
            ClusterConfig cluster,
            Replication replication,
            BooleanSupplier hasControlState,
            ControlPlane control,
            ScheduledExecutorService house) {
        this.hasControlState = hasControlState;
        this.cluster = cluster;
        this.replication = replication;
        this.control = control;
        this.house = house;
    }

    public void start() {
        house.execute(this::step);
    }

    /**
     * Waits until this node has the control state, with all configured namespaces, so that no client is told that one
     * of them doesn't exist.
     *
     * @return false when they aren't known in time; the node goes on and knows them later
     */
    public boolean await(Duration patience) {
        try {
            return complete.await(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Ends the wait of {@link #await}, because the node must stop. */
    public void cancel() {
        complete.countDown();
    }

    private void step() {
        ControlState state = replication.control();
        Optional<NamespaceSpec> missing = missingNamespace(state);
        if (!FeatureGate.serves(state)) {
            again(PAUSE_MILLIS_MIN);
        } else if (missing.isEmpty() && hasControlState.getAsBoolean()) {
            warnOfMissingReplicas(state);
            complete.countDown();
        } else if (missing.isPresent() && control.leads()) {
            create(missing.get());
        } else {
            again(PAUSE_MILLIS_MIN);
        }
    }

    private static void warnOfMissingReplicas(ControlState state) {
        state.getNamespacesList().stream()
                .filter(namespace -> SmallCluster.isBelowGoal(namespace, state.getNodesList()))
                .forEach(namespace -> log.warn(
                        "namespace {} cannot survive the loss of a zone; add nodes until {} has three zones",
                        namespace.getSpec().getName(),
                        namespace.getSpec().getHomeRegion()));
    }

    private void create(NamespaceSpec namespace) {
        control.propose(ControlCommand.newBuilder().setCreateNamespace(namespace))
                .whenComplete((nothing, failure) -> {
                    if (failure == null) {
                        log.info("created namespace {}", namespace.getName());
                        backoff.reset();
                        again(0);
                    } else {
                        failed(namespace, PeerErrors.ofWrite(failure));
                    }
                });
    }

    private void failed(NamespaceSpec namespace, Error error) {
        if (error.getReason() != Reason.REASON_ALREADY_EXISTS) {
            tell("namespace " + namespace.getName() + " cannot be created yet: " + Errors.shortName(error.getReason())
                    + ": " + error.getText());
        }
        again(backoff.next().toMillis());
    }

    /** The same reason is told once, not at every attempt. */
    private void tell(String text) {
        if (!text.equals(lastTold)) {
            lastTold = text;
            log.warn(text);
        }
    }

    private void again(long millis) {
        try {
            house.schedule(this::step, millis, TimeUnit.MILLISECONDS);
        } catch (RuntimeException stopping) {
            log.debug("namespace creation stops because the node is stopping", stopping);
        }
    }

    private Optional<NamespaceSpec> missingNamespace(ControlState state) {
        if (state.getNamespaceDeletions() > 0) {
            // The file describes a new cluster. It must not bring back a namespace that was deleted.
            return Optional.empty();
        }
        Set<String> present = state.getNamespacesList().stream()
                .map(namespace -> namespace.getSpec().getName())
                .collect(Collectors.toSet());
        return cluster.namespaces().stream()
                .filter(namespace -> !present.contains(namespace.getName()))
                .findFirst();
    }
}
