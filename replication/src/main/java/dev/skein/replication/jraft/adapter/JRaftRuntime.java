package dev.skein.replication.jraft.adapter;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import dev.skein.core.Directories;
import dev.skein.replication.ElectionTiming;
import dev.skein.replication.RaftTiming;
import dev.skein.replication.jraft.Members;
import dev.skein.replication.jraft.patch.GroupThreads;
import dev.skein.replication.jraft.rpc.LinkedNodeOptions;
import dev.skein.replication.jraft.rpc.RaftLinks;
import dev.skein.replication.jraft.storage.NodeLogStorage;
import dev.skein.replication.jraft.storage.SavedTerm;
import dev.skein.replication.jraft.storage.SyncedRaftMetaStorage;
import dev.skein.replication.jraft.timer.RaftTimers;
import dev.skein.replication.nodelog.FsyncMode;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.NodeLog;
import dev.skein.replication.nodelog.ReadRepair;
import dev.skein.replication.nodelog.datadir.SlotFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * What all JRaft groups of a node share: the node log, the links, and the settings that differ from JRaft's defaults, each with its
 * reason.
 *
 * @param self Raft identity of this node
 * @param nodeLog the shared log
 * @param links the transport
 * @param snapshotWriter writes snapshots, off the apply threads
 * @param onStorageFailure told when stored bytes aren't what was written, can't be read, or can't be written: the process must stop
 * @param repair asked first when such bytes were read
 * @param votes the open files of terms and votes, for whoever reads them again
 */
public record JRaftRuntime(
        PeerId self,
        NodeLog nodeLog,
        RaftLinks links,
        Executor snapshotWriter,
        Consumer<Throwable> onStorageFailure,
        ReadRepair repair,
        Set<SlotFile> votes) {

    /** Entries per AppendEntries; bytes bound it first. */
    private static final int ENTRIES_PER_REQUEST = 256;

    /** One full entry per request at least; larger requests hold up the other groups of the link. */
    private static final int REQUEST_BYTES_MAX = 1 << 20;

    /** Requests on the way to one follower: covers bandwidth x delay between regions. */
    private static final int REQUESTS_IN_FLIGHT_MAX = 64;

    /** The same while much waits to be sent anyway. */
    private static final int REQUESTS_IN_FLIGHT_WHEN_BUSY = 4;

    /** What waits for one step of a group before JRaft refuses more; a queue takes memory only for what is in it. */
    private static final int RING_SLOTS = 1_024;

    LinkedNodeOptions nodeOptions(GroupSetup setup, MachineAdapter machine) {
        GroupThreads.serve(setup.group());
        LinkedNodeOptions options = new LinkedNodeOptions(links);
        options.setFsm(machine);
        options.setInitialConf(
                new Configuration(Members.peers(setup.birthVoters()), Members.peers(setup.birthLearners())));
        RaftTiming timing = setup.timing().atStart();
        options.setElectionTimeoutMs(timing.electionTimeoutMillis());
        // No read trusts the lease; a shorter one only makes a leader give up that is heard a little late.
        options.setLeaderLeaseTimeRatio(100);
        RaftTimers.heartbeatEvery(timing.heartbeatMillis());
        // Snapshots are taken by distance, by the machine's owner.
        options.setSnapshotIntervalSecs(0);
        options.setLogUri(setup.group());
        options.setRaftMetaUri(
                prepare(setup.directory()).resolve(SavedTerm.FILE).toString());
        options.setSnapshotUri(setup.directory().resolve("snapshot").toString());
        options.setServiceFactory(new Storage(nodeLog.group(setup.group()), setup, machine, this));
        options.setDisableCli(true);
        options.setRaftOptions(raftOptions(timing, links));
        options.setRpcConnectTimeoutMs(200);
        options.setRpcDefaultTimeout(2_000);
        // Covers loading a long history. A broken link ends the call sooner, and a copy resumes where it stopped.
        options.setRpcInstallSnapshotTimeout((int) TimeUnit.HOURS.toMillis(1));
        // GroupNode replaces this pool. JRaft divides the size by three for its core threads.
        options.setRpcProcessorThreadPoolSize(3);
        return options;
    }

    private static RaftOptions raftOptions(RaftTiming timing, RaftLinks links) {
        RaftOptions options = new RaftOptions() {
            /** JRaft asks each time. What it can't hand to a link it would send anew, with everything that is under way. */
            @Override
            public int getMaxReplicatorInflightMsgs() {
                return links.areBusy() ? REQUESTS_IN_FLIGHT_WHEN_BUSY : REQUESTS_IN_FLIGHT_MAX;
            }
        };
        // The timers make the group's own spread of it.
        options.setMaxElectionDelayMs(ElectionTiming.DRAWN_SPREAD_MILLIS);
        options.setElectionHeartbeatFactor(timing.heartbeatDivisor());
        options.setSync(true);
        options.setSyncMeta(true);
        // Clocks drift; a lease read would then be stale.
        options.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
        // The node log and the transport check their bytes themselves.
        options.setEnableLogEntryChecksum(false);
        options.setMaxEntriesSize(ENTRIES_PER_REQUEST);
        options.setMaxBodySize(REQUEST_BYTES_MAX);
        options.setMaxAppendBufferSize(REQUEST_BYTES_MAX);
        // No limit: the node refuses by what it has to apply, and leaders by what they have in flight.
        options.setMaxLogsInMemoryBytes(-1);
        options.setDisruptorBufferSize(RING_SLOTS);
        // At most; the pace of each copy says how much.
        options.setMaxByteCountPerRpc(CopyPace.PIECE_BYTES_MAX);
        options.setOpenStatistics(false);
        return options;
    }

    private static Path prepare(Path directory) {
        try {
            return Directories.create(directory);
        } catch (IOException failed) {
            throw new UncheckedIOException("group directory " + directory, failed);
        }
    }

    /** A group's storages: the log on the shared node log, term and vote in two checked slots, checked snapshots. */
    private static final class Storage extends DefaultJRaftServiceFactory {

        private final GroupLog log;
        private final MachineAdapter machine;
        private final JRaftRuntime runtime;

        Storage(GroupLog log, GroupSetup setup, MachineAdapter machine, JRaftRuntime runtime) {
            this.log = log;
            this.machine = machine;
            this.runtime = runtime;
            log.fsync(setup.syncEveryAppend() ? FsyncMode.ALWAYS : FsyncMode.INTERVAL);
        }

        @Override
        public LogStorage createLogStorage(String group, RaftOptions options) {
            return new NodeLogStorage(
                    log, runtime.onStorageFailure(), runtime.repair(), machine.applied(), machine.syncs());
        }

        @Override
        public SnapshotStorage createSnapshotStorage(NodeOptions options) {
            return new CheckedSnapshotStorage(log.name(), options, machine.machine(), runtime.onStorageFailure());
        }

        @Override
        public RaftMetaStorage createRaftMetaStorage(String directory, RaftOptions options) {
            return new SyncedRaftMetaStorage(Path.of(directory), log, runtime.votes(), runtime.onStorageFailure());
        }
    }
}
