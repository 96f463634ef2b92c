package dev.skein.replication.jraft.stream;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import dev.skein.jraft.threads.RaftThreads;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The threads of one node's links; the package description says what each may do. */
public final class LinkThreads {

    private static final int LANES = 128;

    public final ScheduledThreadPoolExecutor timer;
    final ThreadPoolExecutor control;
    public final ThreadPoolExecutor install;
    public final ThreadPoolExecutor disk;
    public final ResponseLanes responses = new ResponseLanes(LANES);

    /** Frames of one group that must stay in order share a lane. */
    public final SerialLanes controlLanes;

    public final SerialLanes appendLanes;

    public LinkThreads(String node) {
        timer = new ScheduledThreadPoolExecutor(1, factory(node, "timer"));
        timer.setRemoveOnCancelPolicy(true);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        timer.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
        control = pool(node, "control", 4, Integer.MAX_VALUE);
        install = pool(node, "install", 4, LinkLimits.INSTALLS_QUEUED_MAX);
        disk = pool(node, "disk", 2, Integer.MAX_VALUE);
        controlLanes = new SerialLanes(LANES, control);
        appendLanes = new SerialLanes(LANES, RaftThreads.shared());
    }

    /**
     * The queues without a limit hold at most one task per lane, stream or request, and requests are admitted by
     * {@link InboundLink}.
     */
    private static ThreadPoolExecutor pool(String node, String name, int threads, int queued) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(queued), factory(node, name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private static ThreadFactory factory(String node, String name) {
        return new ThreadFactoryBuilder()
                .setNameFormat(node + "-link-" + name + "-%d")
                .setDaemon(true)
                .build();
    }

    public void close() {
        List.<ExecutorService>of(timer, control, install, disk).forEach(ExecutorService::shutdownNow);
    }
}
