package dev.skein.server.audit.log;

import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.AuditCopiesGrpc;
import dev.skein.proto.admin.v1.AuditEntry;
import dev.skein.proto.admin.v1.SyncAuditRequest;
import dev.skein.proto.admin.v1.SyncAuditResponse;
import dev.skein.server.peer.Blocking;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.Reply;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Keeps the nodes' copies of the audit log equal. A new entry is pushed to every node. Each node also pulls what it
 * lacks from the others in turn, which covers downtime, new nodes and corruption. Thread-safe.
 */
final class PeerCopies extends AuditCopiesGrpc.AuditCopiesImplBase {

    private static final long RPC_MILLIS = 2_000;

    private final LocalCopy local;
    private final PeerCalls peers;
    private final Supplier<List<NodeId>> others;
    private final AtomicBoolean pulling = new AtomicBoolean();
    private final AtomicInteger turn = new AtomicInteger();

    /** @param others all members of the cluster but this node */
    PeerCopies(LocalCopy local, PeerCalls peers, Supplier<List<NodeId>> others) {
        this.local = local;
        this.peers = peers;
        this.others = others;
    }

    /** Writes an entry on all nodes. Completes when a majority has it or all have responded, with whether any has it. */
    CompletableFuture<Boolean> store(AuditEntry entry) {
        return store(entry, List.of(local.add(List.of(entry))));
    }

    /** The same for a gateway, which keeps no copy. */
    CompletableFuture<Boolean> storeElsewhere(AuditEntry entry) {
        return store(entry, List.of());
    }

    private CompletableFuture<Boolean> store(AuditEntry entry, List<CompletableFuture<?>> here) {
        SyncAuditRequest push = SyncAuditRequest.newBuilder().addEntries(entry).build();
        List<CompletableFuture<?>> copies = new ArrayList<>(here);
        others.get().forEach(node -> copies.add(call(node, push)));
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        AtomicInteger stored = new AtomicInteger();
        AtomicInteger open = new AtomicInteger(copies.size());
        copies.forEach(copy -> copy.whenComplete((response, failure) -> {
            boolean majority = failure == null && stored.incrementAndGet() > copies.size() / 2;
            if (open.decrementAndGet() == 0 || majority) {
                done.complete(stored.get() > 0);
            }
        }));
        return done;
    }

    /** Pulls from the next node, unless the previous pull is still running. */
    void pullFromNext() {
        List<NodeId> nodes = others.get();
        if (!nodes.isEmpty() && pulling.compareAndSet(false, true)) {
            pull(nodes.get(Math.floorMod(turn.getAndIncrement(), nodes.size())))
                    .whenComplete((done, failure) -> pulling.set(false));
        }
    }

    /** Pulls from all nodes. Blocks, and returns those from which not everything arrived in time. */
    List<String> pullFromAll() {
        List<CompletableFuture<Optional<String>>> pulls = others.get().stream()
                .map(node -> pull(node)
                        .orTimeout(RPC_MILLIS, TimeUnit.MILLISECONDS)
                        .handle((done, failure) -> Optional.of(node.value()).filter(name -> failure != null)))
                .toList();
        return pulls.stream().flatMap(pull -> pull.join().stream()).sorted().toList();
    }

    @Override
    public void syncAudit(SyncAuditRequest request, StreamObserver<SyncAuditResponse> caller) {
        Reply.blocking(caller, () -> {
            if (request.getEntriesCount() > 0) {
                AuditLog.await(local.add(request.getEntriesList()));
            }
            return request.hasHoldings()
                    ? AuditLog.await(local.call(store -> store.missingFrom(request.getHoldings())))
                    : SyncAuditResponse.getDefaultInstance();
        });
    }

    private CompletableFuture<Void> pull(NodeId node) {
        return Blocking.run(() -> {
            SyncAuditResponse response;
            do {
                var held = local.call(AuditStore::holdings).join();
                response = call(
                                node,
                                SyncAuditRequest.newBuilder().setHoldings(held).build())
                        .join();
                local.add(response.getEntriesList()).join();
            } while (response.getMore());
        });
    }

    private CompletableFuture<SyncAuditResponse> call(NodeId node, SyncAuditRequest request) {
        return peers.atNode(
                node,
                PeerCall.write(
                        Duration.ofMillis(RPC_MILLIS),
                        peer -> peer.call(AuditCopiesGrpc.getSyncAuditMethod(), request)));
    }
}
