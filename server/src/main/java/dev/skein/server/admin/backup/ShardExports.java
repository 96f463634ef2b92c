package dev.skein.server.admin.backup;

import dev.skein.core.Checks;
import dev.skein.core.ShardId;
import dev.skein.core.text.Durations;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.backup.v1.ExportRequest;
import dev.skein.proto.backup.v1.ExportResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import io.grpc.stub.ServerCallStreamObserver;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The export streams of this node, and the threads that read for them. Thread-safe. */
final class ShardExports implements AutoCloseable {

    /** Each holds a chunk and a view of the store. A backup opens four. */
    private static final int OPEN_MAX = 32;

    private static final int READER_THREADS = 2;

    /** A view of the store keeps compaction from freeing space. A client that wakes up opens the export again. */
    private static final Duration STALL_MAX = Duration.ofMinutes(10);

    /** No further replica is tried after this long. */
    private static final Duration OPEN_TIMEOUT = Duration.ofMinutes(1);

    private final Replicas replicas;
    private final PeerCalls peers;
    private final Set<ExportCall> open = ConcurrentHashMap.newKeySet();
    private final ScheduledThreadPoolExecutor readers;

    ShardExports(Replicas replicas, PeerCalls peers) {
        this.peers = peers;
        this.replicas = replicas;
        this.readers = new ScheduledThreadPoolExecutor(
                READER_THREADS, new DefaultThreadFactory("skein-export-" + replicas.self(), true));

        readers.scheduleWithFixedDelay(this::endStalled, 1, 1, TimeUnit.MINUTES);
    }

    /** @param mayForward whether another node's replica may be read */
    void serve(ExportRequest request, ServerCallStreamObserver<ExportResponse> caller, boolean mayForward) {
        ExportCall call = new ExportCall(caller, open::remove);
        open.add(call);
        try {
            if (open.size() > OPEN_MAX) {
                throw new ReplicationException(
                        Reason.REASON_OVERLOADED, Checks.text("open exports", open.size(), "at most " + OPEN_MAX));
            }
            Namespace namespace = namespace(request);
            Supplier<CompletableFuture<ExportResponse>> local =
                    () -> Replicas.refusing(() -> call.tryFrom(localChunks(namespace, request)));
            PeerCall<ExportResponse> firstChunk = PeerCall.read(
                            OPEN_TIMEOUT, replica -> call.tryFrom(RemoteChunks.open(replica, request)))
                    .locally(local)
                    .skippingSuspects()
                    .oncePerNode();
            ShardId shard = new ShardId(request.getNamespace(), request.getShard());
            (mayForward ? peers.atReplica(shard, firstChunk) : local.get()).whenComplete(call::deliver);
        } catch (RuntimeException refused) {
            call.fail(refused);
        }
    }

    @Override
    public void close() {
        open.forEach(call -> call.fail(new ReplicationException(Reason.REASON_DRAINING, "the node is stopping")));
        readers.shutdown();
    }

    private Namespace namespace(ExportRequest request) {
        long afterIndex = request.getAfterIndex();
        Checks.check(afterIndex >= 0, "after_index", Long.toUnsignedString(afterIndex), "a Raft index");
        Namespace namespace =
                replicas.namespace(request.getNamespace(), request.getNamespaceEpoch(), request.getShard());
        if (namespace.getRestoring()) {
            throw new ReplicationException(
                    Reason.REASON_NAMESPACE_RESTORING, "namespace " + request.getNamespace() + " is being restored");
        }
        return namespace;
    }

    private ChunkSource localChunks(Namespace namespace, ExportRequest request) {
        return new LocalChunks(replicas.local(namespace, request.getShard()), request, replicas.self(), readers);
    }

    private void endStalled() {
        String text = "the client has not read for " + Durations.format(STALL_MAX);
        open.stream()
                .filter(call -> call.isStalled(STALL_MAX))
                .forEach(call -> call.fail(new ReplicationException(Reason.REASON_SLOW_CONSUMER, text)));
    }
}
