package dev.skein.local.launch;

import dev.skein.local.process.ClusterException;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Sends idempotent admin requests past the WAN emulator, to one storage node after another until one responds. */
public final class AnyNode {

    private static final long PAUSE_MILLIS = 250;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final Set<Status.Code> TRANSIENT =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.ABORTED, Status.Code.CANCELLED);

    private final ClusterDirectory directory;
    private final Predicate<NodeRecord> avoided;

    /** @param avoided nodes that are asked last */
    AnyNode(ClusterDirectory directory, Predicate<NodeRecord> avoided) {
        this.directory = directory;
        this.avoided = avoided;
    }

    /**
     * Returns the first response.
     *
     * @param request uses a blocking stub; the channel sets the deadline
     * @throws ClusterException with the cluster's reason if it refuses, or if no node responds in time
     */
    public <T> T call(Function<Channel, T> request, Duration timeout) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        String last = "no node is up";
        do {
            for (NodeRecord node : order(directory.require())) {
                try (AdminCaller caller =
                        new AdminCaller(node.client(), directory.require().plan())) {
                    return request.apply(caller.channel(CALL_TIMEOUT));
                } catch (StatusRuntimeException e) {
                    if (!TRANSIENT.contains(e.getStatus().getCode())) {
                        throw new ClusterException("refused: " + e.getStatus().getDescription());
                    }
                    last = node.id() + ": " + e.getMessage();
                }
            }
            pause();
        } while (System.nanoTime() - deadline < 0);
        throw new ClusterException("no response within " + timeout.toSeconds() + " s; " + last);
    }

    private List<NodeRecord> order(ClusterState state) {
        return state.storageNodes().stream()
                .filter(NodeRecord::isServing)
                .sorted(Comparator.comparing(state::isPartitioned).thenComparing(avoided::test))
                .toList();
    }

    static void pause() throws IOException {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the cluster", e);
        }
    }
}
