package dev.skein.replication.recovery;

import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.EntryId;
import dev.skein.proto.replication.v1.FencedNodes;
import dev.skein.proto.replication.v1.ForceGroupsRequest;
import dev.skein.proto.replication.v1.ForcedGroup;
import dev.skein.proto.replication.v1.RemoveLostNodes;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.StopGroupsRequest;
import dev.skein.proto.replication.v1.StoredReplica;
import dev.skein.proto.replication.v1.StoredReplicas;
import dev.skein.proto.replication.v1.SurvivorReport;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.ControlMachine;
import dev.skein.replication.control.Fence;
import dev.skein.replication.control.LostNodes;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.Members;
import dev.skein.replication.jraft.offline.ForcedLog;
import dev.skein.replication.jraft.offline.StoredLog;
import dev.skein.replication.jraft.storage.SavedTerm;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLog;
import dev.skein.replication.shard.row.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node's part in a forced recovery. Owned by the host thread; blocks for the disk. */
public final class Survivor {

    /** Replicas start again if the coordinator is silent for this long. */
    private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** How far back to look for an entry with a time. */
    private static final int TIMED_ENTRIES_MAX = 16;

    private static final Logger LOG = LoggerFactory.getLogger(Survivor.class);

    private final ReplicationConfig config;
    private final NodeLog nodeLog;
    private final Fence fence;
    private final LocalGroups groups;
    private final String member;
    private final Set<String> held = new HashSet<>();
    private long holder;
    private long heldUntilNanos;

    public Survivor(ReplicationConfig config, NodeLog nodeLog, Fence fence, LocalGroups groups) {
        this.config = config;
        this.nodeLog = nodeLog;
        this.fence = fence;
        this.groups = groups;
        this.member = Members.text(new NodeId(config.self().getNode()), fence.incarnation());
    }

    /** What this node is and knows. */
    public SurvivorReport describe() throws IOException {
        GroupLog log = nodeLog.group(GroupNames.CONTROL);
        return SurvivorReport.newBuilder()
                .setNode(config.self().getNode())
                .setStorageIncarnation(fence.incarnation())
                .setControl(describe(log, true))
                .setState(stateAfter(log).toBuilder()
                        .clearKeys()
                        .clearTokenRevocations()
                        .clearRevocations())
                .addAllFenced(fence.nodes())
                .build();
    }

    /** A node that has started without a leader has applied nothing since its last snapshot. */
    private ControlState stateAfter(GroupLog log) {
        ControlMachine trial = new ControlMachine(groups.control().state(), config.regionOrder());
        for (long index = trial.state().getVersion() + 1; index <= log.lastIndex(); index++) {
            Optional<ControlCommand> command = data(log, index).flatMap(ControlMachine::decode);
            if (command.isPresent()) {
                trial.apply(index, command.get());
            }
        }
        return trial.state();
    }

    private static Optional<ByteString> data(GroupLog log, long index) {
        return log.read(index)
                .filter(record -> record.kind() == LogRecord.Kind.DATA)
                .map(record -> ByteString.copyFrom(record.payload().duplicate()));
    }

    StoredReplicas inspect(List<String> names, boolean times) throws IOException {
        StoredReplicas.Builder replicas = StoredReplicas.newBuilder();
        for (String group : names) {
            Path directory = directory(group);
            Optional<GroupLog> log = nodeLog.find(group).filter(found -> SavedTerm.isThere(directory));
            if (log.isPresent()) {
                replicas.addReplicas(describe(log.get(), times));
            } else if (SavedTerm.isThere(directory)) {
                replicas.addReplicasBuilder()
                        .setGroup(group)
                        .setMember(member)
                        .setTerm(SavedTerm.of(directory))
                        .setDeleted(true)
                        .setAbstains(true);
            }
        }
        return replicas.build();
    }

    private StoredReplica describe(GroupLog log, boolean time) throws IOException {
        return new StoredLog(directory(log.name()), log)
                .describe(applied(groups.progress(log.name())))
                .setMember(member)
                .setLastEntryMs(time ? lastEntryMillis(log) : 0)
                .build();
    }

    private static long lastEntryMillis(GroupLog log) throws IOException {
        long last = log.lastIndex();
        long millis = 0;
        for (long index = last; millis == 0 && index > Math.max(0, last - TIMED_ENTRIES_MAX); index--) {
            ByteString entry = data(log, index).orElse(ByteString.EMPTY);
            millis = GroupNames.isShard(log.name())
                    ? ShardEntry.parseFrom(entry).getTimeMs()
                    : ControlCommand.parseFrom(entry).getTimeMs();
        }
        return millis;
    }

    void fence(FencedNodes lost) {
        Checks.check(
                !LostNodes.isFenced(lost.getNodesList(), config.self().getNode(), fence.incarnation()),
                "fenced node",
                member,
                "another node than this one");
        fence.add(lost.getNodesList());
    }

    StoredReplicas stop(StopGroupsRequest request) throws IOException {
        renew(request.getRecoveryId());
        for (String group : request.getGroupsList()) {
            Path directory = directory(group);
            held.add(group);
            groups.hold(group);
            nodeLog.find(group).ifPresent(log -> new ForcedLog(directory, log).complete());
        }
        return inspect(request.getGroupsList(), true);
    }

    private void renew(long recoveryId) {
        if (!held.isEmpty() && holder != recoveryId) {
            throw new ReplicationException(
                    Reason.REASON_RECOVERY_REFUSED,
                    "another recovery is running, or has failed within the last minute");
        }
        holder = recoveryId;
        heldUntilNanos = config.time().nanoTime() + HOLD_NANOS;
    }

    void force(ForceGroupsRequest request) throws IOException {
        renew(request.getRecoveryId());
        for (ForcedGroup forced : request.getGroupsList()) {
            if (!held.contains(forced.getGroup())) {
                throw new ReplicationException(
                        Reason.REASON_RECOVERY_REFUSED, Checks.text("group", forced.getGroup(), "one that is stopped"));
            }
            force(forced);
        }
    }

    private void force(ForcedGroup forced) throws IOException {
        String group = forced.getGroup();
        GroupLog log = nodeLog.group(group);
        Progress progress = groups.progress(group);
        if (!new StoredLog(directory(group), log).contains(applied(progress))) {
            groups.dropState(group);
        }
        ForcedLog replica = new ForcedLog(directory(group), log);
        replica.enterTerm(forced);
        if (forced.getSource().equals(member)) {
            replica.rewrite(forced, movedEntries(log, progress, forced.getKeptIndex())::move);
            LOG.warn(
                    "group {}: forced to continue from this node after entry {}, in term {}",
                    group,
                    forced.getKeptIndex(),
                    forced.getTerm());
        }
    }

    private static EntryId applied(Progress progress) {
        return EntryId.newBuilder()
                .setIndex(progress.index)
                .setTerm(progress.term)
                .build();
    }

    private static MovedEntries movedEntries(GroupLog log, Progress progress, long keptIndex) {
        MovedEntries entries = new MovedEntries(progress.epoch());
        long last = GroupNames.isShard(log.name()) ? Math.min(keptIndex, log.lastIndex()) : 0;
        for (long index = Math.max(progress.index + 1, log.firstIndex()); index <= last; index++) {
            data(log, index).ifPresent(entry -> entries.skip(entry.asReadOnlyByteBuffer()));
        }
        return entries;
    }

    void start(long recoveryId) {
        if (holder == recoveryId && !held.isEmpty()) {
            held.clear();
            groups.release();
        }
    }

    /** Starts the replicas of a recovery whose coordinator has gone. To be called periodically. */
    public void expire() {
        if (config.time().nanoTime() - heldUntilNanos > 0) {
            start(holder);
        }
    }

    CompletableFuture<Long> propose(RemoveLostNodes removal) {
        return groups.control()
                .propose(config.command().setRemoveLostNodes(removal).build());
    }

    private Path directory(String group) {
        Checks.check(group.equals(GroupNames.CONTROL) || GroupNames.isShard(group), "group", group, "a group's name");
        return config.dataDirectory().resolve("groups").resolve(group);
    }
}
