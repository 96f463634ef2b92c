package dev.skein.replication.control;

import dev.skein.proto.replication.v1.FencedNode;
import dev.skein.proto.replication.v1.FencedNodes;
import dev.skein.proto.replication.v1.JoinResponse;
import dev.skein.replication.Mutation;
import dev.skein.replication.disk.DurableFiles;
import dev.skein.replication.group.CheckedFile;
import dev.skein.replication.nodelog.StorageRefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The storages that forced recoveries have declared lost, as this node knows them. The list is kept in the data
 * directory, because it must hold before the control group runs. It may name this node's own storage, which then never
 * starts again. Thread-safe.
 */
public final class Fence {

    private static final String FILE = "fenced";

    private final Path file;
    private final String self;
    private final long incarnation;
    private volatile List<FencedNode> nodes;

    /** Reads the list of a data directory. */
    public Fence(Path dataDirectory, String self, long incarnation) {
        this.file = dataDirectory.resolve(FILE);
        this.self = self;
        this.incarnation = incarnation;
        try {
            nodes = Files.exists(file)
                    ? FencedNodes.parseFrom(CheckedFile.read(file)).getNodesList()
                    : List.of();
        } catch (IOException failed) {
            throw new StorageRefusedException(
                    StorageRefusedException.Reason.DAMAGED_IDENTITY, "dataDirectory: " + failed.getMessage(), failed);
        }
    }

    public List<FencedNode> nodes() {
        return nodes;
    }

    /** The incarnation of this node's storage. */
    public long incarnation() {
        return incarnation;
    }

    /** Whether a storage is fenced. Called for every message of a link. */
    public boolean excludes(String node, long storageIncarnation) {
        List<FencedNode> present = nodes;
        return !present.isEmpty() && LostNodes.isFenced(present, node, storageIncarnation);
    }

    /** Why this node must not run, if its own storage is fenced. */
    public Optional<String> ownExclusion() {
        return excludes(self, incarnation) && !Mutation.OLD_VOTERS_UNFENCED.isOn()
                ? Optional.of("node: " + self + " was declared lost by a forced recovery (expected: a member, or an"
                        + " empty data directory to join again)")
                : Optional.empty();
    }

    /**
     * Adds what another node has fenced, unless that node is fenced itself: if both sides of a partition were
     * recovered, neither stops the other.
     */
    public void learn(JoinResponse response) {
        if (!isFromFenced(response)) {
            add(response.getFencedList());
        }
    }

    /**
     * Fences this node's own storage, because a node has refused it. Does nothing if a storage of that node is fenced
     * here, because the refusal may have come from that one.
     */
    public void refusedBy(String node) {
        if (!excludes(node, 0)) {
            add(List.of(LostNodes.fence(self, incarnation)));
        }
    }

    /** Whether the members that a response names count here: neither its sender nor this storage is fenced. */
    public boolean trusts(JoinResponse response) {
        return !isFromFenced(response) && !excludes(self, incarnation);
    }

    /** Whether a fenced storage has sent the response. */
    boolean isFromFenced(JoinResponse response) {
        return isFromFenced(nodes, response);
    }

    static boolean isFromFenced(List<FencedNode> fenced, JoinResponse response) {
        return response.getStorageIncarnation() != 0
                && LostNodes.isFenced(fenced, response.getNode(), response.getStorageIncarnation());
    }

    /** Adds storages; durable on return. */
    public synchronized void add(List<FencedNode> more) {
        List<FencedNode> merged = LostNodes.merge(nodes, more);
        if (merged.equals(nodes)) {
            return;
        }
        try {
            Path unfinished = file.resolveSibling(FILE + ".new");
            CheckedFile.write(
                    unfinished,
                    FencedNodes.newBuilder().addAllNodes(merged).build().toByteString());
            DurableFiles.replace(unfinished, file);
        } catch (IOException failed) {
            throw new UncheckedIOException(file + ": not written", failed);
        }
        nodes = merged;
    }
}
