package dev.skein.replication.host;

import com.google.common.util.concurrent.Futures;
import dev.skein.proto.replication.v1.GetReplicaRequest;
import dev.skein.proto.replication.v1.GetReplicaResponse;
import dev.skein.proto.replication.v1.StateCheckGrpc;
import io.grpc.Channel;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Polls a new replica until it has caught up and holds every retained message. Owned by the host thread. */
final class CopyProbe {

    private static final long TIMEOUT_MILLIS = 2_000;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final GetReplicaRequest request;
    private @Nullable Future<GetReplicaResponse> call;
    private long askedNanos;

    /** The leader's commit index at the last request, and at the one before it, which the replica must have applied. */
    private long committedAtLast = Long.MAX_VALUE;

    private long required = Long.MAX_VALUE;
    private boolean complete;

    CopyProbe(String group) {
        request = GetReplicaRequest.newBuilder().setGroup(group).build();
    }

    /** Whether the replica has been seen complete; if not, asks again. Never blocks. */
    boolean isComplete(Channel channel, long committedIndex, long nowNanos) {
        Future<GetReplicaResponse> last = call;
        if (complete || (last != null && !last.isDone())) {
            return complete;
        }
        complete = last != null && showsComplete(last);
        if (!complete && (last == null || nowNanos - askedNanos >= PAUSE_NANOS)) {
            required = Math.max(1, Math.min(committedAtLast, committedIndex));
            committedAtLast = committedIndex;
            askedNanos = nowNanos;
            call = StateCheckGrpc.newFutureStub(channel)
                    .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .getReplica(request);
        }
        return complete;
    }

    private boolean showsComplete(Future<GetReplicaResponse> finished) {
        try {
            GetReplicaResponse replica = Futures.getDone(finished);
            return replica != null && replica.getWhole() && replica.getAppliedIndex() >= required;
        } catch (ExecutionException unreachable) {
            return false;
        }
    }
}
