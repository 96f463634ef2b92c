package dev.skein.local.launch;

import dev.skein.local.process.ClusterException;
import dev.skein.local.process.Progress;
import dev.skein.proto.admin.v1.AddRegionRequest;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.RemoveNodeRequest;
import dev.skein.proto.admin.v1.RemoveNodeResponse;
import dev.skein.proto.admin.v1.RemoveRegionRequest;
import dev.skein.proto.admin.v1.RemoveRegionResponse;
import dev.skein.proto.admin.v1.TopologyGrpc;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;

/** Asks the cluster to change its members, and repeats a removal until it is complete. */
final class TopologyRequests {

    private static final Duration ADD_TIMEOUT = Duration.ofSeconds(60);

    private final ClusterDirectory directory;
    private final Progress progress;

    private record Remainder(boolean removed, int shards, int sessions) {}

    TopologyRequests(ClusterDirectory directory, Progress progress) {
        this.directory = directory;
        this.progress = progress;
    }

    void addRegion(String region) throws IOException {
        AddRegionRequest request = AddRegionRequest.newBuilder().setName(region).build();
        new AnyNode(directory, node -> false)
                .call(channel -> TopologyGrpc.newBlockingStub(channel).addRegion(request), ADD_TIMEOUT);
    }

    void removeNode(String id, Duration timeout) throws IOException {
        RemoveNodeRequest request = RemoveNodeRequest.newBuilder().setNode(id).build();
        remove(id, new AnyNode(directory, node -> node.id().equals(id)), timeout, channel -> {
            RemoveNodeResponse response = AdminGrpc.newBlockingStub(channel).removeNode(request);
            return new Remainder(response.getRemoved(), response.getShardsLeft(), response.getSessionsLeft());
        });
    }

    void removeRegion(String region, Duration timeout) throws IOException {
        RemoveRegionRequest request =
                RemoveRegionRequest.newBuilder().setName(region).build();
        remove(region, new AnyNode(directory, node -> node.region().equals(region)), timeout, channel -> {
            RemoveRegionResponse response =
                    TopologyGrpc.newBlockingStub(channel).removeRegion(request);
            return new Remainder(response.getRemoved(), response.getShardsLeft(), response.getSessionsLeft());
        });
    }

    private void remove(String name, AnyNode cluster, Duration timeout, Function<Channel, Remainder> request)
            throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        String told = "";
        for (Remainder left = cluster.call(request, timeout); !left.removed(); left = cluster.call(request, timeout)) {
            String line = "still on " + name + ": " + left.shards() + " shards, " + left.sessions() + " sessions";
            if (!line.equals(told)) {
                progress.say("  " + line);
                told = line;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new ClusterException("after " + timeout.toSeconds() + " s " + line
                        + "; the removal goes on, run the command again to finish it");
            }
            AnyNode.pause();
        }
    }
}
