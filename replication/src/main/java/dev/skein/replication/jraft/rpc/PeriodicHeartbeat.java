package dev.skein.replication.jraft.rpc;

import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcUtils;
import com.alipay.sofa.jraft.util.ThreadId;
import dev.skein.replication.jraft.stream.Heartbeat;
import dev.skein.replication.jraft.stream.RaftMessage;
import dev.skein.replication.jraft.stream.RaftResponses;
import dev.skein.replication.jraft.timer.RaftTimers;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A heartbeat that a replicator sends because its timer is due, as opposed to one that confirms a read.
 *
 * <p>JRaft's timer wakes a pool thread for each heartbeat. So the timer that JRaft starts after a successful one is
 * replaced by a task in the next round of heartbeats, which makes the same call on the round's thread. After any other
 * outcome JRaft's own timer runs. In both cases a replicator has one heartbeat or one timer at a time.
 *
 * @param replicator the sender; null if it is not known, and then JRaft's own timer runs
 */
record PeriodicHeartbeat(
        RaftMessage message, long term, long timeoutMillis, InvokeCallback callback, @Nullable ThreadId replicator)
        implements Heartbeat {

    private static final ThreadLocal<Boolean> IN_ROUND = ThreadLocal.withInitial(() -> false);

    /** Whether the heartbeat that JRaft is sending on this thread is periodic. */
    static boolean isBeingSent() {
        return IN_ROUND.get() || isSentByTimer();
    }

    /** The requests and callbacks of the two kinds are alike; only the caller tells them apart. */
    private static boolean isSentByTimer() {
        String replicator = Replicator.class.getName();
        return StackWalker.getInstance()
                .walk(frames -> frames.dropWhile(frame -> !frame.getClassName().equals(replicator))
                        .takeWhile(frame -> frame.getClassName().equals(replicator))
                        .anyMatch(frame -> frame.getMethodName().startsWith("lambda$onError")));
    }

    @Override
    public void accepted() {
        AppendEntriesResponse response = AppendEntriesResponse.newBuilder()
                .setTerm(term)
                .setSuccess(true)
                .build();
        if (replicator != null && replicator.isLocked()) {
            executor().execute(() -> complete(response, null));
        } else {
            complete(response, null);
        }
    }

    @Override
    public void complete(@Nullable Object response, @Nullable Throwable failure) {
        ThreadId sender = replicator;
        if (sender != null && RaftResponses.accepts(response, term)) {
            RaftTimers.replaceHeartbeatTimer(() -> sendNext(sender), () -> callback.complete(response, null));
        } else {
            callback.complete(response, failure);
        }
    }

    /** A replicator is locked while old entries are read for it, and the round must not wait for that. */
    private static void sendNext(ThreadId replicator) {
        if (replicator.isLocked()) {
            RpcUtils.runInThread(() -> send(replicator));
        } else {
            send(replicator);
        }
    }

    private static void send(ThreadId replicator) {
        IN_ROUND.set(true);
        try {
            Replicator.sendHeartbeat(replicator, null);
        } finally {
            IN_ROUND.set(false);
        }
    }

    @Override
    public Executor executor() {
        return callback.executor();
    }
}
