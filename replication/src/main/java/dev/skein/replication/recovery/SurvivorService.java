package dev.skein.replication.recovery;

import dev.skein.core.Checks;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.DescribeSurvivorRequest;
import dev.skein.proto.replication.v1.FencedNodes;
import dev.skein.proto.replication.v1.ForceGroupsRequest;
import dev.skein.proto.replication.v1.InspectGroupsRequest;
import dev.skein.proto.replication.v1.RemoveLostNodes;
import dev.skein.proto.replication.v1.StartGroupsRequest;
import dev.skein.proto.replication.v1.StopGroupsRequest;
import dev.skein.proto.replication.v1.StoredReplicas;
import dev.skein.proto.replication.v1.SurvivorAck;
import dev.skein.proto.replication.v1.SurvivorGrpc;
import dev.skein.proto.replication.v1.SurvivorReport;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.MembershipService;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries a coordinator's calls to this node's {@link Survivor}, on the host thread. */
public final class SurvivorService extends SurvivorGrpc.SurvivorImplBase {

    /** Calls that wait for the host thread. Reached: OVERLOADED. */
    private static final int WAITING_MAX = 16;

    private static final Logger LOG = LoggerFactory.getLogger(SurvivorService.class);

    private final Supplier<Optional<Survivor>> survivor;
    private final Executor host;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);

    private interface Query<T> {
        T run(Survivor survivor) throws IOException;
    }

    private interface Change {
        void run(Survivor survivor) throws IOException;
    }

    /** @param survivor empty while the node starts, and while it is quarantined */
    public SurvivorService(Supplier<Optional<Survivor>> survivor, Executor host) {
        this.survivor = survivor;
        this.host = host;
    }

    @Override
    public void describeSurvivor(DescribeSurvivorRequest request, StreamObserver<SurvivorReport> response) {
        respond(onHost(Survivor::describe), response);
    }

    @Override
    public void inspectGroups(InspectGroupsRequest request, StreamObserver<StoredReplicas> response) {
        respond(onHost(local -> local.inspect(request.getGroupsList(), request.getTimes())), response);
    }

    @Override
    public void fenceNodes(FencedNodes request, StreamObserver<SurvivorAck> response) {
        acknowledge(local -> local.fence(request), response);
    }

    @Override
    public void stopGroups(StopGroupsRequest request, StreamObserver<StoredReplicas> response) {
        respond(onHost(local -> local.stop(request)), response);
    }

    @Override
    public void forceGroups(ForceGroupsRequest request, StreamObserver<SurvivorAck> response) {
        acknowledge(local -> local.force(request), response);
    }

    @Override
    public void startGroups(StartGroupsRequest request, StreamObserver<SurvivorAck> response) {
        acknowledge(local -> local.start(request.getRecoveryId()), response);
    }

    @Override
    public void proposeRemoval(RemoveLostNodes request, StreamObserver<SurvivorAck> response) {
        CompletableFuture<Long> version =
                onHost(local -> local.propose(request)).thenCompose(Function.identity());
        respond(version.thenApply(applied -> SurvivorAck.getDefaultInstance()), response);
    }

    /** This node's own report. */
    public CompletableFuture<SurvivorReport> describe() {
        return onHost(Survivor::describe);
    }

    private void acknowledge(Change change, StreamObserver<SurvivorAck> response) {
        Query<SurvivorAck> query = local -> {
            change.run(local);
            return SurvivorAck.getDefaultInstance();
        };
        respond(onHost(query), response);
    }

    private <T> CompletableFuture<T> onHost(Query<T> query) {
        Optional<Survivor> local = survivor.get();
        if (local.isEmpty()) {
            return refused(Reason.REASON_STARTING, "the node is starting or quarantined");
        }
        if (!waiting.tryAcquire()) {
            return refused(Reason.REASON_OVERLOADED, Checks.text("waiting recovery calls", WAITING_MAX, "fewer"));
        }
        return CompletableFuture.supplyAsync(() -> run(query, local.get()), host);
    }

    private <T> T run(Query<T> query, Survivor local) {
        try {
            return query.run(local);
        } catch (IllegalArgumentException invalid) {
            throw new ReplicationException(Reason.REASON_INVALID_ARGUMENT, String.valueOf(invalid.getMessage()));
        } catch (IOException | UncheckedIOException failed) {
            LOG.error("a step of a forced recovery failed", failed);
            throw new ReplicationException(Reason.REASON_INTERNAL, String.valueOf(failed.getMessage()));
        } finally {
            waiting.release();
        }
    }

    private static <T> CompletableFuture<T> refused(Reason reason, String text) {
        return CompletableFuture.failedFuture(new ReplicationException(reason, text));
    }

    private static <T> void respond(CompletableFuture<T> result, StreamObserver<T> response) {
        MembershipService.respond(result, Function.identity(), response);
    }
}
