package dev.skein.replication.jraft.timer;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.RaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import dev.skein.core.Ticks;
import dev.skein.jraft.threads.RaftThreads;
import dev.skein.replication.ElectionTiming;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What JRaft's service loader finds instead of its own timers, by a higher priority: a few threads for all groups of the process,
 * election timers that run from the leader's last word, and heartbeats of all groups at the same moments.
 *
 * <p>JRaft's own shared timers keep cancelled tasks until they were due, and wake a thread for each.
 */
@SPI(name = "skein", priority = 100)
public final class RaftTimers implements RaftTimerFactory {

    /** Elections may wait for a group's lock and for one fsync of the vote. */
    private static final int ELECTION_THREADS = 2;

    /** Only hands over. */
    private static final int HEARTBEAT_THREADS = 1;

    /** These outlive all groups, like JRaft's own pools: JRaft keeps one factory for the process. */
    private static final ScheduledThreadPoolExecutor ELECTIONS = executor("raft-election-timer-", ELECTION_THREADS);

    private static final ScheduledThreadPoolExecutor HEARTBEATS = executor("raft-heartbeat-timer-", HEARTBEAT_THREADS);

    /** As many as there are settings of timeouts in the process. */
    private static final Set<Long> HEARTBEATS_NANOS = ConcurrentHashMap.newKeySet();

    /** JRaft asks for a replica's timers while it is initialised, and passes only a name. */
    private static final ThreadLocal<@Nullable Elections> STARTING = new ThreadLocal<>();

    /** Groups that are started from now on may send heartbeats this often; they are sent at common moments. */
    public static void heartbeatEvery(int millis) {
        HEARTBEATS_NANOS.add(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /**
     * Initialises a replica with these timers.
     *
     * @param init calls {@link NodeImpl#init} in this thread; its result is returned
     */
    public static boolean withElections(Elections elections, BooleanSupplier init) {
        STARTING.set(elections);
        try {
            return init.getAsBoolean();
        } finally {
            STARTING.remove();
        }
    }

    @Override
    public Timer getElectionTimer(boolean shared, String name) {
        String node = nodeOf(name);
        return ElectionTimer.register(node, elections(node), ELECTIONS);
    }

    @Override
    public Timer getVoteTimer(boolean shared, String name) {
        Elections elections = elections(nodeOf(name));
        return new GroupTimer(ELECTIONS) {
            @Override
            long firstNanos(long delayNanos) {
                ElectionTiming timing = elections.timing().now();
                int set = timing.timeoutMillis();
                return timing.voteNanos(elections.timing().rebasedNanos(delayNanos, timing))
                        + TimeUnit.MILLISECONDS.toNanos(elections.answers().silenceMillis(set, null) - set);
            }

            @Override
            long postponedNanos(long delayNanos) {
                return elections.mayStand().getAsBoolean() ? 0 : ElectionTimer.HELD_BACK_NANOS;
            }
        };
    }

    /** JRaft names a timer by its purpose and the node's id, which starts with an angle bracket. */
    private static String nodeOf(String name) {
        return name.substring(Math.max(0, name.indexOf('<')));
    }

    private static Elections elections(String node) {
        Elections elections = STARTING.get();
        if (elections == null) {
            throw new IllegalStateException("timing of elections of " + node + " (expected: said before its start)");
        }
        return elections;
    }

    /** Leaders look together whether they still have a quorum, for the same reason as they send heartbeats together. */
    @Override
    public Timer getStepDownTimer(boolean shared, String name) {
        return new GroupTimer(ELECTIONS, elections(nodeOf(name)).asLeader()) {
            @Override
            long firstNanos(long delayNanos) {
                return HeartbeatScheduler.untilNextNanos(delayNanos, Ticks.nanos());
            }
        };
    }

    @Override
    public Timer getSnapshotTimer(boolean shared, String name) {
        return new GroupTimer(ELECTIONS);
    }

    @Override
    public Scheduler getRaftScheduler(boolean shared, int workers, String name) {
        return new HeartbeatScheduler(HEARTBEATS, RaftThreads.heartbeats(), HEARTBEATS_NANOS, Ticks::nanos);
    }

    @Override
    public Timer createTimer(String name) {
        return new GroupTimer(ELECTIONS);
    }

    @Override
    public Scheduler createScheduler(int workers, String name) {
        return getRaftScheduler(true, workers, name);
    }

    private static ScheduledThreadPoolExecutor executor(String name, int threads) {
        ThreadFactory factory = new ThreadFactoryBuilder()
                .setNameFormat(name + "%d")
                .setDaemon(true)
                .build();
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(threads, factory);
        executor.setRemoveOnCancelPolicy(true);
        return executor;
    }
}
