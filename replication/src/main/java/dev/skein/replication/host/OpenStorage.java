package dev.skein.replication.host;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.JoinRequest;
import dev.skein.proto.replication.v1.JoinResponse;
import dev.skein.replication.Mutation;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.control.ClusterJoin;
import dev.skein.replication.control.ControlBirth;
import dev.skein.replication.control.Fence;
import dev.skein.replication.control.KnownMembers;
import dev.skein.replication.jraft.storage.SavedTerm;
import dev.skein.replication.nodelog.NodeLogConfig;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.datadir.Ballast;
import dev.skein.replication.nodelog.datadir.NodeStorage;
import dev.skein.replication.nodelog.segmented.SegmentedNodeLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's storage, opened and compared with what others remember of it.
 *
 * @param storage whose directory it is
 * @param fence the storages that were declared lost
 * @param nodeLog the log; null when it is quarantined
 * @param store the shards' states; null when it is quarantined
 * @param quarantined why it takes no part
 */
record OpenStorage(
        NodeStorage storage,
        Fence fence,
        @Nullable SegmentedNodeLog nodeLog,
        @Nullable NodeStore store,
        Optional<String> quarantined) {

    private static final Logger LOG = LoggerFactory.getLogger(OpenStorage.class);

    /** Incarnation of a founding member's first storage; later ones are indexes of the control log, which are higher. */
    static final long FOUNDING_INCARNATION = 1;

    /** Opens the storage; a damaged one is marked and takes no part. */
    static OpenStorage open(
            ReplicationConfig config,
            ControlBirth birth,
            KnownMembers members,
            boolean fresh,
            BooleanSupplier stillWanted) {
        StorageId newId = StorageId.random(config.random());
        ClusterJoin firstJoin = new ClusterJoin(
                request(config, newId, true, config.self().getFeatureLevel()),
                birth,
                config,
                members,
                FeatureLevel.INITIAL);
        NodeStorage storage = NodeStorage.open(
                config.dataDirectory(),
                config.clusterId(),
                new NodeId(config.self().getNode()),
                () -> joined(firstJoin, newId, stillWanted));
        try {
            ClusterJoin join = fresh
                    ? firstJoin
                    : new ClusterJoin(
                            request(config, storage.id(), false, reportedLevel(config, storage)),
                            birth,
                            config,
                            members,
                            storage.featureLevel());
            Fence fence = new Fence(storage.directory(), config.self().getNode(), storage.incarnation());
            List<JoinResponse> said = fresh ? List.of() : join.check(fence, stillWanted);
            Optional<String> marked = storage.quarantined();
            if (marked.isPresent()) {
                return new OpenStorage(storage, fence, null, null, marked);
            }
            // Before any entry or snapshot of that level can arrive.
            storage.raiseFeatureLevel(join.clusterLevel());
            if (storage.featureLevel() > FeatureLevel.of(config.self().getFeatureLevel())) {
                LOG.warn(
                        "node.featureLevelMax: {} has no effect: the data directory is at level {} already",
                        config.self().getFeatureLevel(),
                        storage.featureLevel());
            }
            return opened(config, storage, fence, said);
        } catch (RuntimeException failed) {
            storage.close();
            throw failed;
        }
    }

    private static OpenStorage opened(
            ReplicationConfig config, NodeStorage storage, Fence fence, List<JoinResponse> said) {
        new Ballast(config.dataDirectory()).releaseIfShort();
        try {
            NodeStore store = NodeStore.open(storage.directory("store"));
            SegmentedNodeLog nodeLog = openLog(config, storage, store);
            checkPromises(storage, nodeLog, store, said);
            return new OpenStorage(storage, fence, nodeLog, store, Optional.empty());
        } catch (NodeLogDamagedException damaged) {
            String reason = String.valueOf(damaged.getMessage());
            storage.quarantine(reason);
            return new OpenStorage(storage, fence, null, null, Optional.of(reason));
        }
    }

    private static void checkPromises(
            NodeStorage storage, SegmentedNodeLog nodeLog, NodeStore store, List<JoinResponse> said) {
        Path groups = storage.directory().resolve("groups");
        try {
            new KeptPromises(storage.incarnation(), nodeLog, groups)
                    .broken(said)
                    .ifPresent(broken -> {
                        throw new NodeLogDamagedException(broken);
                    });
        } catch (IOException | RuntimeException refused) {
            closeAll(nodeLog, store);
            if (refused instanceof UnsupportedFormatException unsupported) {
                throw unsupported;
            }
            throw refused instanceof NodeLogDamagedException damaged
                    ? damaged
                    : new NodeLogDamagedException("terms and votes: " + refused.getMessage(), refused);
        }
    }

    /** A log begins with its floor, long before anybody votes. Without it what this node has acknowledged is gone, and its vote would say otherwise. */
    private static void checkLogIsThere(Path directory) {
        if (Files.exists(directory.resolve("log").resolve("floor"))) {
            return;
        }
        Path groups = directory.resolve("groups");
        if (!Files.exists(groups)) {
            return;
        }
        try (Stream<Path> all = Files.list(groups)) {
            all.filter(SavedTerm::isThere).findAny().ifPresent(voted -> {
                throw new NodeLogDamagedException(
                        "log: missing although " + voted.getFileName() + " has a term and a vote");
            });
        } catch (IOException unreadable) {
            throw new UncheckedIOException("groups: cannot be read", unreadable);
        }
    }

    private static SegmentedNodeLog openLog(ReplicationConfig config, NodeStorage storage, NodeStore store) {
        try {
            checkLogIsThere(storage.directory());
            return SegmentedNodeLog.open(
                    NodeLogConfig.in(storage.directory("log")).withSegmentBytes(config.segmentBytes()),
                    storage.id(),
                    config.time(),
                    config.metrics(),
                    new FatalStorage(storage, config)::failed);
        } catch (RuntimeException failed) {
            store.close();
            throw failed;
        }
    }

    /** The level that the node reports. The configuration cannot hold it below the level of its data directory. */
    static int reportedLevel(ReplicationConfig config, NodeStorage storage) {
        return Math.max(config.self().getFeatureLevel(), storage.featureLevel());
    }

    private static NodeStorage.Fresh joined(ClusterJoin join, StorageId id, BooleanSupplier stillWanted) {
        return new NodeStorage.Fresh(
                id, Mutation.SAME_INCARNATION.isOn() ? FOUNDING_INCARNATION : join.incarnation(stillWanted));
    }

    private static JoinRequest request(ReplicationConfig config, StorageId id, boolean fresh, int level) {
        return joinRequest(config, level)
                .setStorageId(ByteString.copyFrom(id.bytes()))
                .setFresh(fresh)
                .build();
    }

    /** What this node says of itself, without its storage. */
    static JoinRequest.Builder joinRequest(ReplicationConfig config, int level) {
        return JoinRequest.newBuilder()
                .setClusterId(config.clusterId())
                .setConfigHash(config.configHash())
                .setNode(config.self().getNode())
                .setFeatureLevel(level)
                .setPeerAddress(config.self().getPeerAddress());
    }

    static void closeAll(@Nullable AutoCloseable... parts) {
        for (AutoCloseable part : parts) {
            try {
                if (part != null) {
                    part.close();
                }
            } catch (Exception failed) {
                LOG.warn("closing: {}", failed.toString());
            }
        }
    }
}
