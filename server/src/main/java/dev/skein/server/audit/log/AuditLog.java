package dev.skein.server.audit.log;

import com.codahale.metrics.Meter;
import com.google.protobuf.Message;
import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.AuditEntry;
import dev.skein.proto.admin.v1.AuditGrpc;
import dev.skein.proto.admin.v1.AuditOutcome;
import dev.skein.proto.admin.v1.AuditRecord;
import dev.skein.proto.admin.v1.ReadAuditRequest;
import dev.skein.proto.admin.v1.ReadAuditResponse;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.FeatureGate;
import dev.skein.server.audit.Audit;
import dev.skein.server.config.NodeConfig;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Reply;
import dev.skein.server.runtime.JsonLogs;
import dev.skein.server.runtime.NodeContext;
import dev.skein.wire.Errors;
import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's part in the audit log. An action is recorded before it runs and again with its outcome, so that a crash
 * cannot hide it. The log does not use Raft: it must also record the recovery from a lost quorum, and the deletion that
 * frees a full disk. For the same reason an action never waits long for its record. Thread-safe.
 */
public final class AuditLog implements Audit, AutoCloseable {

    /** How often {@link #maintain} is to be called. */
    public static final long MAINTAIN_MILLIS = 5_000;

    private static final Logger log = LoggerFactory.getLogger("skein.audit");
    private static final long WRITE_MILLIS_MAX = 500;
    private static final int NAME_CHARS_MAX = 400;
    private static final int TEXT_CHARS_MAX = 1_000;
    /** Denials stored per hour; with more, any credential could push real actions out of the log. */
    private static final int DENIALS_PER_HOUR_MAX = 60;

    private final NodeId self;
    private final boolean gateway;
    private final TimeSource time;
    private final Replication replication;
    private final LocalCopy local;
    private final PeerCopies copies;
    private final Meter recorded;
    private final Meter unrecorded;
    private final long origin = new SecureRandom().nextLong();
    private final AtomicLong sequence = new AtomicLong();
    private long denialHour;
    private int denials;

    public AuditLog(NodeContext context, Replication replication, PeerCalls peers) {
        this.self = context.id();
        NodeConfig node = context.config().node();
        this.gateway = node.isGateway();
        this.time = context.time();
        this.replication = replication;
        this.local = new LocalCopy(node.dataDirectory().resolve("audit"), node.auditLogBytes(), self, time);
        this.copies = new PeerCopies(local, peers, this::otherNodes);
        this.recorded = context.metrics().meter("audit.actions");
        this.unrecorded = context.metrics().meter("audit.entries_unconfirmed");
    }

    /** Call it once the data directory is open. No file is created before the cluster serves. */
    public void start() {
        if (local.exists()) {
            local.enable();
        }
        replication.onControl(state -> {
            if (!local.isEnabled() && FeatureGate.serves(state)) {
                local.enable();
            }
        });
    }

    /** Fetches missing entries from another node. */
    public void maintain() {
        copies.pullFromNext();
    }

    /** The service of the peer port. */
    public BindableService peerService() {
        return copies;
    }

    /** The service of the client port. */
    public BindableService clientService() {
        return new AuditGrpc.AuditImplBase() {
            @Override
            public void readAudit(ReadAuditRequest request, StreamObserver<ReadAuditResponse> caller) {
                Reply.blocking(caller, () -> read(request));
            }
        };
    }

    @Override
    public <T> CompletableFuture<T> record(Action action, Supplier<CompletableFuture<T>> work) {
        return begin(action).thenCompose(begun -> {
            CompletableFuture<T> result =
                    CompletableFuture.completedFuture(null).thenCompose(now -> work.get());
            return result.handle((value, failure) -> failure == null
                            ? succeeded(
                                    begun,
                                    "",
                                    value instanceof Message response ? MessageText.ofResponse(response) : "")
                            : failed(begun, PeerErrors.ofWrite(failure)))
                    .thenCompose(written -> written)
                    .thenCompose(written -> result);
        });
    }

    @Override
    public void close() {
        local.close();
    }

    /** Records that an action begins. The future never fails. */
    CompletableFuture<AuditRecord> begin(Action action) {
        long number = sequence.incrementAndGet();
        AuditRecord record = newRecord(action, number)
                .setOutcome(AuditOutcome.AUDIT_OUTCOME_UNKNOWN)
                .build();
        return write(number, record).thenApply(done -> record);
    }

    /** @param target replaces an empty target, for an action that creates it */
    CompletableFuture<Void> succeeded(AuditRecord begun, String target, String result) {
        AuditRecord.Builder record = begun.toBuilder().setOutcome(AuditOutcome.AUDIT_OUTCOME_SUCCEEDED);
        if (begun.getTarget().isEmpty()) {
            record.setTarget(cut(target, NAME_CHARS_MAX));
        }
        return end(record, result.isEmpty() ? "done" : result);
    }

    CompletableFuture<Void> failed(AuditRecord begun, Error error) {
        AuditOutcome outcome = error.getReason() == Reason.REASON_PERMISSION_DENIED
                ? AuditOutcome.AUDIT_OUTCOME_DENIED
                : Errors.retryClass(error.getReason()) == RetryClass.RETRY_CLASS_UNKNOWN_OUTCOME
                        ? AuditOutcome.AUDIT_OUTCOME_UNKNOWN
                        : AuditOutcome.AUDIT_OUTCOME_FAILED;
        return end(begun.toBuilder().setOutcome(outcome), Errors.shortName(error.getReason()) + ": " + error.getText());
    }

    /** Records an action that was refused before it began. */
    void denied(Action action, Error error) {
        if (takeDenial()) {
            long number = sequence.incrementAndGet();
            finish(number, newRecord(action, number).setOutcome(AuditOutcome.AUDIT_OUTCOME_DENIED), error.getText());
        }
    }

    /** Waits for the local copy, and maps its failure to an error of the catalogue. */
    static <T> T await(CompletableFuture<T> work) {
        try {
            return work.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof ReplicationException known
                    ? known
                    : new ReplicationException(
                            Reason.REASON_OVERLOADED, "this node cannot use its audit log: " + failed.getCause());
        }
    }

    private ReadAuditResponse read(ReadAuditRequest request) {
        AuditSearch search = new AuditSearch(request);
        if (!local.isEnabled()) {
            FeatureGate.requireServing(replication.control());
        }
        List<String> unreachable = request.getPageToken().isEmpty() ? copies.pullFromAll() : List.of();
        return await(local.call(store -> store.read(search))).toBuilder()
                .addAllUnreachableNodes(unreachable)
                .build();
    }

    private CompletableFuture<Void> end(AuditRecord.Builder record, String result) {
        return finish(sequence.incrementAndGet(), record, result);
    }

    private CompletableFuture<Void> finish(long number, AuditRecord.Builder record, String result) {
        record.setResult(cut(result, TEXT_CHARS_MAX));
        recorded.mark();
        log.atInfo()
                .addKeyValue(JsonLogs.NAMESPACE, record.getNamespace())
                .log(
                        "{} {} [{}] by {} from {}: {}",
                        record.getAction(),
                        record.getTarget(),
                        record.getDetails(),
                        record.getActor().isEmpty() ? "anonymous" : record.getActor(),
                        record.getAddress(),
                        record.getResult());
        return write(number, record.build());
    }

    private CompletableFuture<Void> write(long number, AuditRecord record) {
        AuditEntry entry = AuditEntry.newBuilder()
                .setOrigin(origin)
                .setSequence(number)
                .setRecord(record)
                .build();
        if (!gateway && !local.isEnabled()) {
            local.add(List.of(entry));
            return CompletableFuture.completedFuture(null);
        }
        return (gateway ? copies.storeElsewhere(entry) : copies.store(entry))
                .completeOnTimeout(false, WRITE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenAccept(stored -> {
                    if (!stored) {
                        unrecorded.mark();
                    }
                });
    }

    private AuditRecord.Builder newRecord(Action action, long number) {
        return AuditRecord.newBuilder()
                .setId(String.format(Locale.ROOT, "%016x-%08x", origin, number))
                .setTimeMs(time.wallMillis())
                .setNode(self.value())
                .setActor(cut(action.actor(), NAME_CHARS_MAX))
                .setAddress(cut(action.address(), NAME_CHARS_MAX))
                .setAction(action.name())
                .setNamespace(action.tenant())
                .setTarget(cut(action.target(), NAME_CHARS_MAX))
                .setDetails(cut(action.details(), TEXT_CHARS_MAX));
    }

    private synchronized boolean takeDenial() {
        long hour = TimeUnit.NANOSECONDS.toHours(time.nanoTime());
        denials = hour == denialHour ? Math.min(denials, DENIALS_PER_HOUR_MAX) + 1 : 1;
        denialHour = hour;
        return denials <= DENIALS_PER_HOUR_MAX;
    }

    private List<NodeId> otherNodes() {
        return replication.control().getNodesList().stream()
                .map(node -> new NodeId(node.getNode()))
                .filter(node -> !node.equals(self))
                .toList();
    }

    private static String cut(String text, int charsMax) {
        return text.length() <= charsMax ? text : text.substring(0, charsMax) + "...";
    }
}
