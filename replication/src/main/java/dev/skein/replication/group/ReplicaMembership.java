package dev.skein.replication.group;

import static dev.skein.replication.group.ShardLog.Status.nodes;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.replication.shard.ShardMachine;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether a replica is joining, lagging or leaving its group. The host's thread changes it. */
final class ReplicaMembership {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaMembership.class);

    /** A replica whose shard has moved away, and that hears nothing for so long, was let go. */
    private static final long STRANDED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Longer than the log takes to notice that a replica lags. */
    private static final long JOINING_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final ShardId shard;
    private final ReplicaState state;
    private final ShardMachine machine;
    private final ShardHistory history;
    private final NodeId self;
    private final TimeSource time;

    private volatile boolean stranded;

    private volatile boolean behind;

    // A replica that was added to a running group counts as behind until it has caught up, or subscriptions would move
    // to it and wait. Owned by the host's thread.
    private boolean joining;

    /** The shard is placed elsewhere, but this replica is still a member. Owned by the host thread. */
    private boolean retiring;

    private long laggedNanos;

    ReplicaMembership(ReplicaState state, ShardMachine machine, ShardHistory history, ShardEnvironment environment) {
        this.shard = state.shard;
        this.state = state;
        this.machine = machine;
        this.history = history;
        this.self = environment.self();
        this.time = environment.time();
    }

    void attach(ShardLog started) {
        joining = !hasState() && started.status().voters().isEmpty();
        behind = joining;
        laggedNanos = time.nanoTime();
    }

    boolean isStranded() {
        return stranded;
    }

    boolean isBehind() {
        return behind;
    }

    boolean isSettled() {
        return !stranded && !behind && !retiring && hasState();
    }

    void movedAway(boolean away) {
        ShardLog attached = state.log;
        stranded =
                away && state.leadingTerm == 0 && (state.leader.isEmpty() || (attached != null && wasLetGo(attached)));
        retiring = away && !stranded;
        if (stranded) {
            machine.loseFollowers();
        }
    }

    boolean awaitsSwitch() {
        ShardLog attached = state.log;
        return retiring || (joining && attached != null && hasState() && history.isWhole() && !attached.isBehind());
    }

    /** Moves the subscriptions of a replica that starts to lag. */
    void lookBehind(ShardLog attached) {
        boolean before = behind;
        boolean lags = attached.isBehind();
        joining = joining && isStillJoining(attached, lags);
        behind = lags || joining;
        if (behind && !before) {
            LOG.info("shard {}: this replica is lagging; its subscriptions move to another replica", shard);
            machine.loseFollowers();
        }
    }

    /** A replica is made a voter only once it has caught up; a learner has to show that it keeps up. */
    private boolean isStillJoining(ShardLog attached, boolean lags) {
        long now = time.nanoTime();
        if (lags || !hasState()) {
            laggedNanos = now;
            return true;
        }
        return now - laggedNanos < JOINING_NANOS
                && !nodes(attached.status().voters()).contains(self);
    }

    /** A removed member usually receives the configuration that removes it. */
    private boolean wasLetGo(ShardLog attached) {
        ShardLog.Status status = attached.status();
        boolean member = nodes(status.voters()).contains(self)
                || nodes(status.learners()).contains(self);
        return !member || attached.silentNanos() > STRANDED_NANOS;
    }

    private boolean hasState() {
        return machine.policyVersion() > 0;
    }
}
