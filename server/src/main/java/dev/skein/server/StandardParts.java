package dev.skein.server;

import dev.skein.core.SoftwareVersion;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.RaftTiming;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.host.ReplicationNode;
import dev.skein.replication.nodelog.StorageRefusedException;
import dev.skein.router.RouterConfig;
import dev.skein.router.RouterNode;
import dev.skein.router.RouterSeams;
import dev.skein.router.gossip.SelfFacts;
import dev.skein.router.gossip.SelfIdentity;
import dev.skein.server.cluster.home.SurveyService;
import dev.skein.server.config.ClusterConfig;
import dev.skein.server.config.NodeConfig;
import dev.skein.server.config.NodeEntry;
import dev.skein.server.config.Timing;
import dev.skein.server.config.Timing.Election;
import dev.skein.server.messaging.publish.PublisherCounts;
import dev.skein.server.runtime.ChannelCache;
import dev.skein.server.runtime.NodeContext;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.StartException;
import dev.skein.server.runtime.startup.TwinWatch;
import dev.skein.wire.Errors;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Makes the large parts of a node: here the configuration becomes theirs. */
final class StandardParts {

    private StandardParts() {}

    /**
     * Makes the node's part in replication; not yet started, so that its services can be offered first.
     *
     * @param failed told when the storage fails under the running node
     */
    static ReplicationNode replication(NodeContext context, Consumer<StartException> failed) {
        return new ReplicationNode(replicationConfig(context, failed));
    }

    /**
     * Makes the node's gossip and routing; not yet started.
     *
     * @param self what the node says of itself
     * @param refused told when the cluster won't have this node
     */
    static RouterNode router(NodeContext context, Supplier<MemberRecord> self, Consumer<StartException> refused) {
        RouterConfig config =
                RouterConfig.of(identity(context.self()), context.peers().seeds());
        ChannelCache channels = context.cleanup().add(new ChannelCache(context.channels()));
        RouterSeams seams = new RouterSeams(
                channels, context.time(), new Random(context.random().nextLong()), context.metrics());
        return RouterNode.create(
                config, () -> new SelfFacts(context.clusterId(), self.get()), new TwinWatch(refused), seams);
    }

    /**
     * Opens the storage and takes the node's place in the cluster; blocks until it has one, which for a new node takes other nodes.
     *
     * @throws StartException when the storage or the cluster refuses
     */
    static void start(ReplicationNode node) {
        try {
            node.start();
        } catch (StorageRefusedException refused) {
            throw new StartException(ExitCode.DATA_DIRECTORY_REFUSED, textOf(refused), refused);
        } catch (ReplicationException refused) {
            Error error = refused.error();
            throw new StartException(
                    ExitCode.BAD_CONFIGURATION,
                    "the cluster refuses this node: " + Errors.shortName(error.getReason()) + ": " + error.getText(),
                    refused);
        } catch (RuntimeException failed) {
            String advice = UnsupportedFormatException.in(failed)
                    .orElseThrow(() -> failed)
                    .advice();
            throw new StartException(ExitCode.UNSUPPORTED_FORMAT, advice, failed);
        }
    }

    /** A cluster's id holds the hash of its part of the configuration, so an edited part looks like another cluster. */
    private static String textOf(StorageRefusedException refused) {
        String text = "node." + refused.getMessage();
        return refused.reason() == StorageRefusedException.Reason.OTHER_CLUSTER
                ? text + "; either it is another cluster's, or the cluster part of the configuration was edited since"
                : text;
    }

    private static ReplicationConfig replicationConfig(NodeContext context, Consumer<StartException> failed) {
        ClusterConfig cluster = context.config().cluster();
        NodeConfig node = context.config().node();
        String hash = cluster.hash();
        return new ReplicationConfig(
                context.clusterId(),
                hash,
                record(node.self(), hash).toBuilder()
                        .setSoftwareVersion(SoftwareVersion.get())
                        .setFeatureLevel(node.featureLevelMax())
                        .setAccess(node.reportedAccess())
                        .setReplicasMax(node.replicasMax())
                        .build(),
                cluster.nodes().stream().map(founder -> record(founder, hash)).toList(),
                cluster.regions(),
                node.dataDirectory(),
                timing(cluster.timing().zone(), cluster.timing()),
                timing(cluster.timing().region(), cluster.timing()),
                (int) node.logSegmentBytes(),
                node.snapshotEntries(),
                node.snapshotBytes(),
                node.disk(),
                node.scrub(),
                node.catchUpBytesPerSecond(),
                context.channels(),
                context.loops()::current,
                context.metrics(),
                context.time(),
                new Random(context.random().nextLong()),
                reason -> failed.accept(new StartException(ExitCode.STORAGE_FAILED, reason)),
                reason -> failed.accept(new StartException(ExitCode.UNSUPPORTED_FORMAT, reason)),
                context.peers()::seeds);
    }

    private static NodeRecord record(NodeEntry node, String hash) {
        return NodeRecord.newBuilder()
                .setNode(node.id().value())
                .setRegion(node.region())
                .setZone(node.zone())
                .setPeerAddress(node.peer())
                .setClientAddress(node.client())
                .setConfigHash(hash)
                .build();
    }

    /** What a storage node reports to the control leader about its publishers and its timing. */
    static SurveyService survey(NodeContext context, PublisherCounts counts) {
        Timing timing = context.config().cluster().timing();
        return new SurveyService(counts, timing(timing.zone(), timing), timing(timing.region(), timing));
    }

    private static RaftTiming timing(Election election, Timing timing) {
        RaftTiming values = new RaftTiming(
                (int) election.timeout().toMillis(), (int) election.spread().toMillis(), timing.heartbeatDivisor());
        return timing.measured() ? values.followingRoundTrips() : values;
    }

    private static SelfIdentity identity(NodeEntry self) {
        return new SelfIdentity(self.id().value(), self.region(), self.zone(), self.peer(), self.client(), false);
    }
}
