package dev.skein.replication.jraft.patch;

import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import dev.skein.jraft.threads.RaftThreads;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Has JRaft's groups send new entries to their followers, and end what failed, on the {@link RaftThreads}. JRaft would hand each such task to a
 * thread of its own. Its registry of them is the process's.
 */
public final class GroupThreads {

    private static final Set<String> SERVED = ConcurrentHashMap.newKeySet();
    private static final Pool POOL = new Pool(RaftThreads::step);

    static {
        // This pool has no queue, so it starts a thread for each of the heartbeats that are due together. Its field is
        // final, but a pool that is shut down passes every task to its rejection handler.
        ThreadPoolExecutor closures = JRaftFields.rpcClosurePool();
        closures.setRejectedExecutionHandler((task, pool) -> runRpcClosure(task));
        closures.shutdown();
    }

    private GroupThreads() {}

    /** Has the group use them; once is enough. */
    public static void serve(String group) {
        if (SERVED.add(group)) {
            ThreadPoolsFactory.registerThreadPool(group, POOL);
        }
    }

    /** Runs a short task on them. */
    public static void run(String group, Runnable task) {
        ThreadPoolsFactory.runInThread(group, task);
    }

    /** A pool for one replica that handles its responses one at a time, on threads that all replicas share. */
    static ThreadPoolExecutor newResponsePool() {
        return new Pool(MoreExecutors.newSequentialExecutor(RaftThreads.responses()));
    }

    /** A heartbeat stays on the threads where its timer fired. Other closures must not queue ahead of it. */
    private static void runRpcClosure(Runnable task) {
        RaftThreads threads = RaftThreads.heartbeats().isCurrent() ? RaftThreads.heartbeats() : RaftThreads.shared();
        threads.execute(() -> {
            task.run();
            if (task instanceof Future<?> result && !result.isCancelled()) {
                // JRaft never reads the result. Throw its exception, so that the thread logs it.
                Futures.getUnchecked(result);
            }
        });
    }

    /** The type that JRaft takes. It has no thread of its own. */
    private static final class Pool extends ThreadPoolExecutor {

        private final Executor threads;

        Pool(Executor threads) {
            super(0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(1));
            this.threads = threads;
        }

        @Override
        public void execute(Runnable task) {
            threads.execute(task);
        }
    }
}
