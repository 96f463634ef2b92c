package dev.skein.replication.jraft.patch;

import com.alipay.sofa.jraft.ReadOnlyService;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.ReadOnlyServiceImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcUtils;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.SnapshotExecutor;
import com.alipay.sofa.jraft.util.ThreadId;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The private fields of JRaft that this project uses. If one is missing, no replica starts. Thread-safe. */
public final class JRaftFields {

    private static final VarHandle LEADER_SEEN = field(NodeImpl.class, "lastLeaderTimestamp", long.class);
    private static final VarHandle FOLLOWER_SEEN = field(Replicator.class, "lastRpcSendTimestamp", long.class);
    private static final VarHandle MEMBERS = field(NodeImpl.class, "conf", ConfigurationEntry.class);
    private static final VarHandle TERM = field(NodeImpl.class, "currTerm", long.class);
    private static final VarHandle LOG = field(NodeImpl.class, "logManager", LogManager.class);
    private static final VarHandle SNAPSHOTS = field(NodeImpl.class, "snapshotExecutor", SnapshotExecutor.class);
    private static final VarHandle READS = field(NodeImpl.class, "readOnlyService", ReadOnlyService.class);
    private static final VarHandle SCANNER =
            field(ReadOnlyServiceImpl.class, "scheduledExecutorService", ScheduledExecutorService.class);
    private static final VarHandle RESPONSES =
            field(AbstractClientService.class, "rpcExecutor", ThreadPoolExecutor.class);

    private JRaftFields() {}

    /** Advances the time of the leader's last message, by which a follower refuses pre-votes. */
    public static void leaderSeen(NodeImpl follower, long nanos) {
        advance(LEADER_SEEN, follower, nanos);
    }

    /** Advances the time of the last acknowledged request, by which a leader decides to step down. No read uses it. */
    public static void followerSeen(ThreadId replicator, long nanos) {
        advance(FOLLOWER_SEEN, replicator.getData(), nanos);
    }

    /** The node's term. The caller holds the node's lock. */
    static long term(NodeImpl node) {
        return (long) TERM.get(node);
    }

    /** The last entry of the node's log, which may not be on disk yet. */
    static LogId lastEntry(NodeImpl node) {
        return ((LogManager) LOG.get(node)).getLastLogId(false);
    }

    /** Whether the node is downloading or loading a leader's snapshot. */
    static boolean isInstalling(NodeImpl node) {
        return SNAPSHOTS.get(node) instanceof SnapshotExecutor snapshots && snapshots.isInstallingSnapshot();
    }

    /** Whether the group is in a joint configuration. The caller holds the node's lock. */
    static boolean isJoint(NodeImpl node) {
        return MEMBERS.get(node) instanceof ConfigurationEntry members && !members.isStable();
    }

    /**
     * Ends the thread that JRaft starts for each replica. Every three seconds it would complete reads that waited for a
     * snapshot, and those time out sooner.
     */
    static void stopReadScanner(NodeImpl node) {
        if (READS.get(node) instanceof ReadOnlyServiceImpl reads) {
            ((ScheduledExecutorService) SCANNER.get(reads)).shutdown();
        }
    }

    /**
     * Replaces the pool that JRaft creates for each replica's responses. That pool keeps a thread from the replica's
     * first election on, and a queue of 10,000 slots.
     */
    static void replaceResponsePool(NodeImpl node, ThreadPoolExecutor pool) {
        if (node.getRpcService() instanceof AbstractClientService client
                && RESPONSES.getAndSet(client, pool) instanceof ThreadPoolExecutor own) {
            // Not shut down, because a request may already have named it.
            own.setKeepAliveTime(1, TimeUnit.SECONDS);
            own.allowCoreThreadTimeOut(true);
        }
    }

    /** The process-wide pool on which JRaft sends heartbeats and retries, and completes failed requests. */
    static ThreadPoolExecutor rpcClosurePool() {
        try {
            return (ThreadPoolExecutor) MethodHandles.privateLookupIn(RpcUtils.class, MethodHandles.lookup())
                    .findStaticVarHandle(RpcUtils.class, "RPC_CLOSURE_EXECUTOR", ThreadPoolExecutor.class)
                    .get();
        } catch (ReflectiveOperationException missing) {
            throw new LinkageError("this version of JRaft has no RpcUtils.RPC_CLOSURE_EXECUTOR", missing);
        }
    }

    private static void advance(VarHandle field, Object owner, long nanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
        long before;
        do {
            before = (long) field.getVolatile(owner);
        } while (before < millis && !field.compareAndSet(owner, before, millis));
    }

    private static VarHandle field(Class<?> owner, String name, Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(owner, MethodHandles.lookup()).findVarHandle(owner, name, type);
        } catch (ReflectiveOperationException missing) {
            throw new LinkageError("this version of JRaft has no " + owner.getSimpleName() + "." + name, missing);
        }
    }
}
