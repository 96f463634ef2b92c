package dev.skein.replication.recovery;

import dev.skein.core.NodeId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.DescribeSurvivorRequest;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.SurvivorGrpc;
import dev.skein.proto.replication.v1.SurvivorReport;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.jraft.Members;
import dev.skein.wire.Errors;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls to other nodes during one recovery. Owned by the coordinator's thread, which they block. */
final class Peers implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Peers.class);

    /** A node that takes longer to describe itself counts as not responding. */
    private static final long DESCRIBE_MILLIS = 5_000;

    /** Shorter than the time for which a survivor keeps its replicas stopped. */
    private static final long CALL_MILLIS = 45_000;

    private final Function<String, ManagedChannel> open;
    private final Map<String, ManagedChannel> channels = new HashMap<>();

    /** One RPC to one member, written {@code node:incarnation}. */
    interface Call<T> {
        Future<T> start(String member, SurvivorGrpc.SurvivorFutureStub stub);
    }

    Peers(Function<String, ManagedChannel> open) {
        this.open = open;
    }

    static String member(NodeRecord node) {
        return Members.text(new NodeId(node.getNode()), node.getStorageIncarnation());
    }

    /** Asks all nodes at the same time. Returns the reports of those that respond, by node id. */
    Map<String, SurvivorReport> describe(List<NodeRecord> nodes) throws InterruptedException {
        Map<String, Future<SurvivorReport>> calls = new HashMap<>();
        nodes.forEach(node -> calls.put(
                node.getNode(),
                stub(node, DESCRIBE_MILLIS).describeSurvivor(DescribeSurvivorRequest.getDefaultInstance())));
        Map<String, SurvivorReport> reports = new HashMap<>();
        for (Map.Entry<String, Future<SurvivorReport>> call : calls.entrySet()) {
            try {
                reports.put(call.getKey(), call.getValue().get());
            } catch (ExecutionException noResponse) {
                LOG.info("recovery: {} does not respond: {}", call.getKey(), noResponse.getMessage());
            }
        }
        return reports;
    }

    /**
     * Calls all nodes at the same time, and waits for all of them.
     *
     * @param step for the error text
     * @throws ReplicationException RECOVERY_REFUSED if one fails
     */
    <T> List<T> all(List<NodeRecord> nodes, String step, Call<T> call) throws InterruptedException {
        Map<String, Future<T>> calls = new LinkedHashMap<>();
        nodes.forEach(node -> calls.put(node.getNode(), call.start(member(node), stub(node, CALL_MILLIS))));
        List<T> responses = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (Map.Entry<String, Future<T>> each : calls.entrySet()) {
            try {
                responses.add(each.getValue().get());
            } catch (ExecutionException failed) {
                Error error = Errors.fromThrowable(failed);
                failures.add(each.getKey() + ": " + (error == null ? failed.getMessage() : error.getText()));
            }
        }
        if (!failures.isEmpty()) {
            throw new ReplicationException(
                    Reason.REASON_RECOVERY_REFUSED,
                    step + " failed on " + String.join("; ", failures) + "; run the recovery again");
        }
        return responses;
    }

    private SurvivorGrpc.SurvivorFutureStub stub(NodeRecord node, long millis) {
        return SurvivorGrpc.newFutureStub(channels.computeIfAbsent(node.getPeerAddress(), open))
                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
