package dev.skein.replication.host;

import dev.skein.core.Directories;
import dev.skein.core.FileTree;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.control.NamespaceLifecycle;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.nodelog.FsyncMode;
import dev.skein.replication.nodelog.NodeLog;
import dev.skein.replication.nodelog.datadir.SlotFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes what this node stores of deleted namespaces. On the host thread; blocks for the disk.
 *
 * <p>A start replays the control log, and so passes through states in which a deleted namespace still exists. Following
 * such a state would create its replicas again, without their votes. The number of deletions is therefore recorded
 * before anything is removed, and states with fewer are ignored.
 */
final class DeletedNamespaces {

    private static final Logger LOG = LoggerFactory.getLogger(DeletedNamespaces.class);
    private static final String FILE = "namespace-deletions";

    private final Path dataDirectory;
    private final NodeLog log;
    private final NodeStore store;
    private long recorded;

    /** The deletions whose remains this process has removed. */
    private volatile long removed;

    DeletedNamespaces(Path dataDirectory, NodeLog log, NodeStore store) {
        this.dataDirectory = dataDirectory;
        this.log = log;
        this.store = store;
        this.recorded = recordedIn(dataDirectory);
    }

    /** The number of deletions that a data directory has acted on. */
    static long recordedIn(Path dataDirectory) {
        try {
            return SlotFile.read(dataDirectory.resolve(FILE))
                    .map(ByteBuffer::getLong)
                    .orElse(0L);
        } catch (IOException failed) {
            throw new UncheckedIOException(FILE + ": not read", failed);
        }
    }

    /** Whether a state is older than a deletion that this node has acted on. */
    boolean isOutdated(ControlState state) {
        return state.getNamespaceDeletions() < recorded;
    }

    /** Whether a state has deletions whose remains may still be here. Any thread. */
    boolean arePending(ControlState state) {
        return state.getNamespaceDeletions() > removed;
    }

    /** Whether a state proves that a group's namespace was deleted. */
    static boolean isDeleted(ControlState state, String group) {
        return GroupNames.isShard(group)
                && NamespaceLifecycle.isDeleted(
                        state, GroupNames.shardOf(group).namespace(), GroupNames.generationOf(group));
    }

    /**
     * Removes the state, log and files of every deleted group. Their replicas must be stopped. A removal that is
     * interrupted is completed by the next call, also after a restart.
     */
    void remove(ControlState state) throws IOException {
        long deletions = state.getNamespaceDeletions();
        if (deletions > recorded) {
            byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(deletions).array();
            SlotFile.create(dataDirectory.resolve(FILE), value).close();
            recorded = deletions;
        }
        List<String> groups =
                storedGroups().stream().filter(group -> isDeleted(state, group)).toList();
        if (!groups.isEmpty()) {
            remove(groups);
            LOG.info("removed {} replicas of deleted namespaces", groups.size());
        }
        removed = deletions;
    }

    /** All generations of a shard have the same key in the store, so this must be durable before the next starts. */
    private void remove(List<String> groups) throws IOException {
        store.drop(groups.stream().map(GroupNames::shardOf).toList());
        for (String group : groups) {
            log.find(group).ifPresent(entries -> {
                entries.fsync(FsyncMode.ALWAYS);
                entries.drop();
            });
            FileTree.delete(groupsDirectory().resolve(group));
        }
        Directories.sync(groupsDirectory());
    }

    private Set<String> storedGroups() throws IOException {
        Set<String> groups = new TreeSet<>(log.groups());
        try (Stream<Path> directories = Files.list(groupsDirectory())) {
            directories.forEach(directory -> groups.add(directory.getFileName().toString()));
        }
        return groups;
    }

    private Path groupsDirectory() {
        return dataDirectory.resolve("groups");
    }
}
