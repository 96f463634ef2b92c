package dev.skein.replication.group;

import dev.skein.core.ByteBudget;
import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.replication.CatchUpRate;
import dev.skein.replication.disk.DiskFitness;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/**
 * What all shards of a node share.
 *
 * @param self this node
 * @param time clocks
 * @param clock the wall clock as checked against the other nodes
 * @param timer one thread for lingering publishes, and for questions to a leader that are asked again
 * @param snapshotWriter the threads that write snapshots and index files
 * @param catchUpRate limits what is copied from other replicas
 * @param transfers spaces the transfers of leadership
 * @param unapplied bytes of publishes that this node has taken and not yet answered
 * @param snapshotEntries entries between snapshots. Higher: longer replay at start. Lower: more snapshot writing
 * @param snapshotBytes bytes of entries between snapshots, likewise
 * @param disk what the node's disk lets it do
 * @param onStorageFailure told when the store could not be read or written: the process must stop
 */
public record ShardEnvironment(
        NodeId self,
        TimeSource time,
        ClusterClock clock,
        ScheduledExecutorService timer,
        Executor snapshotWriter,
        CatchUpRate catchUpRate,
        TransferPace transfers,
        ByteBudget unapplied,
        long snapshotEntries,
        long snapshotBytes,
        DiskFitness disk,
        Consumer<Throwable> onStorageFailure) {}
