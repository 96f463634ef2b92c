package dev.skein.replication.jraft.rpc;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.skein.jraft.threads.RaftThreads;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.jraft.patch.PushedCommit;
import dev.skein.replication.jraft.stream.LoopCallback;
import dev.skein.replication.jraft.stream.RaftMessage;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a group's short steps on the event loops of its links, which are awake for its messages anyway. Waking another
 * thread costs more than such a step.
 *
 * <p>Whatever may wait for the disk stays on the {@link RaftThreads}: a new term, a locked group, old entries for a
 * lagging follower, and apply. So do large entries, which would delay the other groups of the link. Thread-safe.
 */
public final class LoopSteps {

    static final int BYTES_MAX = 16 << 10;

    private final DiskFitness disk;
    private final PushedCommit stored;

    /** Followers whose replicators may read the disk while they hold their locks. */
    private final Set<String> lagging = ConcurrentHashMap.newKeySet();

    private volatile BooleanSupplier locked = () -> true;

    /** The log keeps only a small last entry in memory, and JRaft reads that entry for its term. */
    private volatile boolean afterLargeEntry;

    /** Of the link that the group used last. */
    private volatile @Nullable Executor loop;

    LoopSteps(DiskFitness disk, PushedCommit stored) {
        this.disk = disk;
        this.stored = stored;
    }

    void start(BooleanSupplier isLocked) {
        locked = isLocked;
    }

    /** Queues a proposal or a read. The step that takes it from JRaft's queue, and the sending, then run on a loop. */
    public void submit(int bytes, Runnable queueing) {
        Executor target = loop;
        if (target == null || bytes > BYTES_MAX) {
            queueing.run();
            return;
        }
        Executor sending = step -> runOn(target, step, null);
        RaftThreads.divert(step -> runOn(target, step, sending), queueing);
    }

    /** Notes a request, and the loop that writes it. */
    void sends(Object request, @Nullable Executor writer) {
        if (writer != null) {
            loop = writer;
        }
        if (request instanceof AppendEntriesRequest append && !RaftMessage.isHeartbeat(append)) {
            if (append.getEntriesCount() > 0) {
                afterLargeEntry = append.getData().size() > BYTES_MAX;
            }
            if (append.getPrevLogIndex() + append.getEntriesCount() < append.getCommittedIndex()) {
                lagging.add(append.getPeerId());
            } else {
                lagging.remove(append.getPeerId());
            }
        }
    }

    /** The follower's replicator has ended. */
    void forget(String follower) {
        lagging.remove(follower);
    }

    /** Whether a request may be handled on the loop that has read it. */
    boolean takes(LinkFrame frame) {
        boolean large = frame.getBody().size() > BYTES_MAX;
        boolean clear = !large && isClear();
        if (frame.getKind() == LinkFrame.Kind.APPEND_ENTRIES) {
            afterLargeEntry = large;
        }
        if (!clear) {
            return false;
        }
        if (frame.getKind() == LinkFrame.Kind.READ_INDEX) {
            return true;
        }
        try {
            AppendEntriesRequest request = AppendEntriesRequest.parseFrom(frame.getBody());
            return stored.endsBy(request.getTerm(), request.getPrevLogIndex());
        } catch (InvalidProtocolBufferException reportedByItsHandler) {
            return false;
        }
    }

    /** Has a small request's success handled on the loop that reads it. JRaft puts responses in order itself. */
    InvokeCallback onLoop(RaftMessage request, InvokeCallback callback) {
        boolean small = switch (request.kind()) {
            case APPEND_ENTRIES, HEARTBEAT, READ_INDEX -> request.body().size() <= BYTES_MAX;
            default -> false;
        };
        return small
                ? new LoopCallback() {
                    @Override
                    public boolean isQuick(Message response) {
                        return isSuccess(response) && isClear();
                    }

                    @Override
                    public void complete(@Nullable Object response, @Nullable Throwable failure) {
                        callback.complete(response, failure);
                    }

                    @Override
                    public Executor executor() {
                        return callback.executor();
                    }
                }
                : callback;
    }

    private static boolean isSuccess(Message response) {
        return (response instanceof AppendEntriesResponse append && append.getSuccess())
                || (response instanceof ReadIndexResponse read && read.getSuccess());
    }

    private boolean isClear() {
        return !afterLargeEntry && lagging.isEmpty() && disk.takesRequests() && !locked.getAsBoolean();
    }

    /** @param next takes the steps that this one queues */
    private void runOn(Executor target, Runnable step, @Nullable Executor next) {
        try {
            target.execute(() -> {
                if (isClear()) {
                    RaftThreads.divert(next, step);
                } else {
                    RaftThreads.shared().execute(step);
                }
            });
        } catch (RejectedExecutionException closed) {
            RaftThreads.shared().execute(step);
        }
    }
}
