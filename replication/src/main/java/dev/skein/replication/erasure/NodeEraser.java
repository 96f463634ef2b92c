package dev.skein.replication.erasure;

import com.codahale.metrics.MetricRegistry;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.skein.core.FeatureLevel;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.PendingErasure;
import dev.skein.proto.replication.v1.EraseOnNodeRequest;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.catchup.NodeLogArchive;
import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.group.HostedShard;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.nodelog.RecordCopies;
import dev.skein.replication.nodelog.datadir.NodeStorage;
import dev.skein.replication.nodelog.segmented.SegmentedNodeLog;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.store.StoreRewrites;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's physical erasure. Its thread takes turns between the scheduled passes and those that somebody waits for. It
 * does nothing below feature level 4. Thread-safe.
 */
public final class NodeEraser implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeEraser.class);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long HURRIED_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final SegmentedNodeLog log;
    private final NodeStorage storage;
    private final DiskFitness disk;
    private final TimeSource time;
    private final UnredactedCopies unredacted;
    private final ErasureSite site;
    private final ScheduledPasses scheduled;
    private final HurriedPasses hurried;
    private final StoreRewrites rewrites;
    private final Thread thread;
    private volatile boolean closed;

    public NodeEraser(
            ReplicationConfig config,
            NodeStorage storage,
            SegmentedNodeLog log,
            DiskFitness disk,
            ControlGroup control,
            StoreRewrites rewrites) {
        this.rewrites = rewrites;
        this.log = log;
        this.storage = storage;
        this.disk = disk;
        this.time = config.time();
        this.unredacted =
                new UnredactedCopies(storage.directory().resolve("log").resolve("unredacted"));
        this.site = new ErasureSite(config.self(), log, control, unredacted, time);
        this.scheduled = new ScheduledPasses(site, time);
        this.hurried = new HurriedPasses(time);
        this.thread = new Thread(this::run, "skein-" + config.self().getNode() + "-erase");
        thread.setDaemon(true);
        MetricRegistry metrics = config.metrics();
        metrics.gauge("erasure.bytes", () -> log.eraser()::bytesErased);
        metrics.gauge("erasure.lag_seconds", () -> () -> erases() ? scheduled.lagSeconds() : 0L);
    }

    public void start() {
        thread.start();
    }

    /** Replaces {@link ErasureSchedule#STANDARD}. */
    public void schedule(ErasureSchedule schedule) {
        scheduled.follow(schedule);
        LockSupport.unpark(thread);
    }

    /** Adds a replica before its Raft group starts. It is forgotten when it stops. */
    public void add(HostedShard shard, ShardMachine machine, NodeLogArchive archive) {
        RaftRelease release = new RaftRelease(shard, archive.log(), disk, time);
        ErasableReplica replica = new ErasableReplica(shard, machine, archive, log.eraser(), release);
        archive.storeFetchedWith(replica::storeFetched);
        site.add(archive.log().name(), replica);
    }

    /** Makes copies from other nodes safe to repair this node's log with. */
    public RecordCopies redacting(RecordCopies peers) {
        return new RedactedCopies(peers, log, site, unredacted, this::erases);
    }

    /** Starts a pass unless the request is known, and returns what is not finished. Does not block. */
    List<PendingErasure> hurry(EraseOnNodeRequest request) {
        if (!erases()) {
            return List.of(ErasurePass.ofNode("the node has not reached feature level " + FeatureLevel.DELETION));
        }
        List<PendingErasure> pending = hurried.poll(
                request,
                () -> request.getNamespace().isEmpty()
                        ? ErasurePass.ofStore(site, rewrites.request())
                        : ErasurePass.hurried(
                                site, group -> covers(request, group), !request.hasShard(), request.getUser()));
        LockSupport.unpark(thread);
        return pending;
    }

    private static boolean covers(EraseOnNodeRequest request, String group) {
        ShardId shard = GroupNames.shardOf(group);
        return shard.namespace().equals(request.getNamespace())
                && (!request.hasShard() || shard.number() == request.getShard());
    }

    private boolean erases() {
        return storage.featureLevel() >= FeatureLevel.DELETION;
    }

    private void run() {
        while (!closed) {
            long pauseNanos = IDLE_NANOS;
            try {
                pauseNanos = turn();
            } catch (RuntimeException | Error failed) {
                LOG.error("erasure failed and will be retried", failed);
            }
            LockSupport.parkNanos(pauseNanos);
        }
    }

    /** Returns how long to pause. */
    private long turn() {
        site.tidy();
        boolean ready = erases() && scheduled.step();
        List<ErasurePass> waitedFor = hurried.unfinished();
        for (ErasurePass pass : waitedFor) {
            ready |= pass.step();
        }
        return ready ? 0 : waitedFor.isEmpty() ? IDLE_NANOS : HURRIED_NANOS;
    }

    /** Blocks until the piece of work under way is finished. Called before the log is closed. */
    @Override
    public void close() {
        closed = true;
        site.close();
        LockSupport.unpark(thread);
        Uninterruptibles.joinUninterruptibly(thread);
    }
}
