package dev.skein.replication.jraft.patch;

import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import dev.skein.jraft.threads.RaftThreads;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Has JRaft's groups send new entries to their followers, and end what failed, on the {@link RaftThreads}. JRaft would hand each such task to a
 * thread of its own. Its registry of them is the process's.
 */
public final class GroupThreads {

    private static final Set<String> SERVED = ConcurrentHashMap.newKeySet();
    private static final Pool POOL = new Pool();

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

    /** What JRaft's registry takes. It has no thread of its own. */
    private static final class Pool extends ThreadPoolExecutor {

        Pool() {
            super(0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(1));
        }

        @Override
        public void execute(Runnable task) {
            RaftThreads.step(task);
        }
    }
}
