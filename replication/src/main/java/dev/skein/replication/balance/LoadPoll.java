package dev.skein.replication.balance;

import com.google.common.util.concurrent.Futures;
import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.LoadReport;
import dev.skein.proto.replication.v1.NodeLoadGrpc;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.ReportLoadRequest;
import dev.skein.replication.jraft.rpc.RaftLinks;
import io.grpc.Channel;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Asks every registered node for its report, over the connections of the Raft links. Never blocks. */
record LoadPoll(String self, LocalLoad local, RaftLinks links) {

    private static final long TIMEOUT_MILLIS = 2_000;

    /** The reports by node. Never fails: a node that does not respond is missing. */
    CompletableFuture<Map<String, LoadReport>> ask(ControlState state, ReportLoadRequest request) {
        Map<String, CompletableFuture<Optional<LoadReport>>> calls = new HashMap<>();
        for (NodeRecord node : state.getNodesList()) {
            String id = node.getNode();
            if (id.equals(self)) {
                calls.put(id, CompletableFuture.completedFuture(Optional.of(local.report())));
            } else if (local.reaches(id)) {
                links.channel(new NodeId(id)).ifPresent(channel -> calls.put(id, ask(channel, request)));
            }
        }
        return CompletableFuture.allOf(calls.values().toArray(CompletableFuture[]::new))
                .thenApply(all -> {
                    Map<String, LoadReport> reports = new HashMap<>();
                    calls.forEach((node, call) -> call.join().ifPresent(report -> reports.put(node, report)));
                    return reports;
                });
    }

    private static CompletableFuture<Optional<LoadReport>> ask(Channel channel, ReportLoadRequest request) {
        CompletableFuture<Optional<LoadReport>> report = new CompletableFuture<>();
        var call = NodeLoadGrpc.newFutureStub(channel)
                .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .reportLoad(request);
        Runnable done = () -> {
            try {
                report.complete(Optional.ofNullable(Futures.getDone(call)));
            } catch (ExecutionException failed) {
                report.complete(Optional.empty());
            }
        };
        call.addListener(done, Runnable::run);
        // The deadline's timer stops with the channel's event loop when the node shuts down.
        return report.completeOnTimeout(Optional.empty(), 2 * TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
}
