package dev.skein.server.consumer.letters;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.skein.core.Checks;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.DeadLetterRelayGrpc;
import dev.skein.proto.replication.v1.ProposeLettersRequest;
import dev.skein.proto.replication.v1.ProposeLettersResponse;
import dev.skein.proto.replication.v1.SettleLettersRequest;
import dev.skein.proto.replication.v1.SettleLettersResponse;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.Reply;
import dev.skein.server.runtime.EventLoops;
import dev.skein.wire.Errors;
import io.grpc.stub.StreamObserver;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the dead-letter work of the shards that this node leads, and serves the other nodes. Thread-safe. */
public final class LetterRelay extends DeadLetterRelayGrpc.DeadLetterRelayImplBase implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LetterRelay.class);

    /** How often {@link #tick} should run. */
    public static final long TICK_MILLIS = 250;

    /** They mostly wait for other shards. */
    private static final int THREADS = 4;
    /** A node that leads shards only during an outage releases the threads afterwards. */
    private static final int IDLE_SECONDS = 5;

    /** Calls of SettleLetters in progress. Reached: OVERLOADED, and the caller asks again. */
    private static final int SETTLING_MAX = 32;

    private final MessagingServices messaging;
    private final Replication replication;
    private final LetterCommands commands;
    private final ControlPlane control;
    private final Function<String, CompletableFuture<Void>> publishing;
    private final ThreadPoolExecutor threads;
    private final Map<ShardReplica, ShardRelay> relays = new ConcurrentHashMap<>();
    private final Semaphore settling = new Semaphore(SETTLING_MAX);

    /** @param publishing completes when the letters that this node is now publishing for a namespace have an outcome */
    public LetterRelay(
            MessagingServices messaging, ControlPlane control, Function<String, CompletableFuture<Void>> publishing) {
        this.control = control;
        this.messaging = messaging;
        this.replication = messaging.parts().replication();
        this.commands = new LetterCommands(messaging);
        this.publishing = publishing;
        // The queue holds a task per replica, and one more for each call of SettleLetters.
        threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                EventLoops.named(
                        "skein-letters-" + messaging.parts().self().node().value()),
                new ThreadPoolExecutor.DiscardPolicy());
        threads.allowCoreThreadTimeOut(true);
    }

    /** Whether the cluster may hold indexed letters: it has had a group, or it has a restored namespace. */
    static boolean isInUse(ControlState state) {
        return state.getGroupsVersion() > 0
                || state.getNamespacesList().stream()
                        .anyMatch(each -> !each.getRestoreId().isEmpty());
    }

    /** Does not block. */
    public void tick() {
        List<ShardReplica> replicas = isInUse(replication.control()) ? replication.replicas() : List.of();
        relays.keySet().retainAll(new HashSet<>(replicas));
        replicas.stream()
                .filter(ShardReplica::isLeader)
                .forEach(replica -> relay(replica).schedule(threads));
    }

    @Override
    public void proposeLetters(ProposeLettersRequest request, StreamObserver<ProposeLettersResponse> caller) {
        Reply.async(
                caller,
                () -> commands.proposeHere(request).thenApply(applied -> ProposeLettersResponse.getDefaultInstance()));
    }

    @Override
    public void settleLetters(SettleLettersRequest request, StreamObserver<SettleLettersResponse> caller) {
        Reply.async(caller, () -> {
            if (!settling.tryAcquire()) {
                throw new ReplicationException(Errors.overloaded(
                        Checks.text("waits for dead letters", SETTLING_MAX + 1, "at most " + SETTLING_MAX)));
            }
            long deletions = replication.control().getNamespaceDeletions();
            return publishing
                    .apply(request.getNamespace())
                    .thenCompose(published -> settle(request.getNamespace()))
                    .thenApply(response ->
                            response.setNamespaceDeletions(deletions).build())
                    .whenComplete((response, failure) -> settling.release());
        });
    }

    private CompletableFuture<SettleLettersResponse.Builder> settle(String namespace) {
        CompletableFuture<SettleLettersResponse.Builder> all =
                CompletableFuture.completedFuture(SettleLettersResponse.newBuilder());
        for (ShardReplica replica : replication.replicas()) {
            all = all.thenCombine(settle(replica, namespace), (response, more) -> response.mergeFrom(more));
        }
        return all;
    }

    private CompletableFuture<SettleLettersResponse> settle(ShardReplica replica, String namespace) {
        String group = replica.shard().group();
        SettleLettersResponse unsettled =
                SettleLettersResponse.newBuilder().addUnsettled(group).build();
        CompletableFuture<Boolean> leading = replica.isLeader()
                ? replica.confirmRead().handle((confirmed, failure) -> failure == null)
                : CompletableFuture.completedFuture(false);
        return leading.thenApplyAsync(
                        leads -> {
                            if (!leads) {
                                return relay(replica).routes(namespace).isEmpty()
                                        ? SettleLettersResponse.getDefaultInstance()
                                        : unsettled;
                            }
                            return relay(replica)
                                    .settle(namespace)
                                    .map(routes -> SettleLettersResponse.newBuilder()
                                            .addGroups(group)
                                            .addAllRoutes(routes)
                                            .build())
                                    .orElse(unsettled);
                        },
                        threads)
                .exceptionally(failure -> unsettled);
    }

    private ShardRelay relay(ShardReplica replica) {
        return relays.computeIfAbsent(replica, led -> new ShardRelay(led, messaging, commands, control));
    }

    /** The threads are not interrupted, because that would close the files that they read. */
    @Override
    public void close() {
        threads.shutdown();
        threads.getQueue().clear();
        commands.close();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(threads, 5, TimeUnit.SECONDS)) {
            log.warn("the dead-letter relay is still reading while the node stops");
        }
    }
}
