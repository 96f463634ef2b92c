package dev.skein.server.messaging;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.ByteBudget;
import dev.skein.core.TimeSource;
import dev.skein.replication.Replication;
import dev.skein.server.audit.Audit;
import dev.skein.server.messaging.deletion.ChannelDeleter;
import dev.skein.server.messaging.deletion.LeaderRemovals;
import dev.skein.server.messaging.deletion.LocalRemovals;
import dev.skein.server.messaging.fanout.Fanout;
import dev.skein.server.messaging.fanout.FanoutLimits;
import dev.skein.server.messaging.peer.GatewayCalls;
import dev.skein.server.messaging.peer.NodeCalls;
import dev.skein.server.messaging.presence.PresenceDesk;
import dev.skein.server.messaging.presence.PresenceProposals;
import dev.skein.server.messaging.publish.BlockCheck;
import dev.skein.server.messaging.publish.EphemeralRelay;
import dev.skein.server.messaging.publish.ModerationAudit;
import dev.skein.server.messaging.publish.NodeProposals;
import dev.skein.server.messaging.publish.PublishCheck;
import dev.skein.server.messaging.publish.PublishMetrics;
import dev.skein.server.messaging.publish.PublishShares;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.server.messaging.publish.PublisherCounts;
import dev.skein.server.messaging.publish.WriteLimits;
import dev.skein.server.messaging.room.RoomLists;
import dev.skein.server.messaging.room.RoomReads;
import dev.skein.server.messaging.session.SessionLimits;
import dev.skein.server.messaging.session.SessionRegistry;
import dev.skein.server.messaging.source.Admissions;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.messaging.source.FoldedReads;
import dev.skein.server.messaging.source.ReaderPool;
import dev.skein.server.messaging.source.RoomSource;
import dev.skein.server.messaging.source.Sources;
import dev.skein.server.messaging.summary.ViewerCounts;
import dev.skein.server.messaging.summary.ViewerTotals;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.LeaderDirectory;
import dev.skein.server.peer.locate.Locations;
import dev.skein.server.peer.locate.Neighbours;
import dev.skein.server.peer.locate.PeerChannels;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.loop.Loops;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Everything between clients and replicas on one node: the composition of sessions, publishing and fan-out. Thread-safe. Owns its
 * reader threads and channels to other nodes; owns neither event loops, the servers its services are offered on, nor replication.
 */
public final class MessagingServices implements AutoCloseable {

    private static final int READERS = Math.max(2, Runtime.getRuntime().availableProcessors());

    private final Loops loops;
    private final ReaderPool readers;
    private final ShardMap shards;
    private final PeerCalls calls;
    private final PeerChannels channels;
    private final NodeProposals proposals;
    private final Sources sources;
    private final Fanout fanout;
    private final FoldedReads folded;
    private final RoomReads rooms;
    private final RoomLists roomLists;
    private final ViewerTotals viewerTotals;
    private final ChannelDeleter deleter;
    private final PresenceDesk presence;
    private final SessionRegistry sessions;
    private final Publisher.Parts publishing;

    private final Parts parts;

    /**
     * Starts the threads; serves as soon as its services are offered.
     *
     * @param loops on the threads of the connections: sessions, tails and forward links run on them; closed with this
     */
    public MessagingServices(Parts parts, Loops loops) {
        this(parts, loops, new ReaderPool(READERS, parts.time));
    }

    /** On loops and readers that are given, and closed with this. */
    public MessagingServices(Parts parts, Loops loops, ReaderPool readers) {
        this.parts = parts;
        this.loops = loops;
        this.readers = readers;
        shards = parts.locations.shards();
        var self = parts.self.node();
        channels = new PeerChannels(
                node -> shards.addressOf(node).or(() -> parts.neighbours().gatewayAddress(node)), parts.channelFactory);
        calls = new PeerCalls(parts.locations, channels, loops.of(0)::schedule, parts.time);
        LeaderDirectory leaders = parts.locations.leaders();
        PublishMetrics metrics = new PublishMetrics(parts.metrics);
        proposals = new NodeProposals(
                self,
                parts.self.region(),
                parts.replication,
                shards,
                leaders,
                channels,
                loops.of(1),
                parts.time,
                metrics);
        ByteBudget unanswered = ByteBudget.ofHeap();
        rooms = new RoomReads(shards, new RoomSource(calls, readers, loops), Requester.NODE);
        publishing = new Publisher.Parts(
                new PublishCheck(shards),
                proposals,
                leaders,
                unanswered,
                parts.time,
                parts.random,
                metrics,
                new ModerationAudit(parts.audit, parts.time),
                new WriteLimits(shards, parts.time),
                new PublishShares(unanswered),
                new EphemeralRelay(parts.replication, calls, readers, loops.of(1), parts.time),
                new BlockCheck(shards, rooms.source()));
        sources = new Sources(parts.locations, channels, readers, loops.of(2), parts.time);
        roomLists = new RoomLists(rooms, loops.of(4), ByteBudget.ofHeap());
        Admissions admissions = new Admissions(shards, rooms.source(), parts.time);
        ChannelReads reads = new ChannelReads(sources, calls, admissions, loops, parts.time());
        folded = new FoldedReads(shards, rooms.source(), admissions, parts.time());
        viewerTotals = new ViewerTotals(parts.time);
        fanout = new Fanout(
                parts.self.clusterId(),
                shards,
                sources,
                reads,
                folded,
                new ViewerCounts(calls, viewerTotals, loops.of(3)),
                loops,
                parts.time,
                parts.random,
                parts.fanoutLimits,
                parts.metrics);
        presence = new PresenceDesk(
                new PresenceProposals(parts.replication, calls), shards, sources, reads, loops, parts.time);
        deleter = new ChannelDeleter(
                shards,
                publishing.check(),
                reads,
                new LeaderRemovals(new LocalRemovals(parts.replication, shards, readers), calls));
        // Listeners are called in order, so the shard map is up to date by then.
        parts.replication.onControl(state -> {
            proposals.counts().update(state);
            fanout.namespacesChanged();
            presence.namespacesChanged();
            proposals.forget(namespace -> shards.namespace(namespace).isEmpty());
        });
        sessions = new SessionRegistry(
                self, parts.sessionLimits.sessionsMax(), fanout.shares(), loops, parts.time, parts.random);
        parts.metrics.register("deliver.replicaReads", readers.reads());
        parts.metrics.gauge("deliver.readsQueued", () -> readers::queued);
    }

    /** For the node-to-node port: NodeService. The gateway is empty on a node without one. */
    public BindableService nodeService(Optional<? extends GatewayCalls> gateway) {
        return new NodeCalls(
                parts.replication,
                shards,
                proposals.counts(),
                viewerTotals,
                publishing.relay(),
                rooms.source(),
                gateway);
    }

    public Parts parts() {
        return parts;
    }

    public Loops loops() {
        return loops;
    }

    public ShardMap shards() {
        return shards;
    }

    public PeerCalls calls() {
        return calls;
    }

    /** For streams. */
    public PeerChannels peers() {
        return channels;
    }

    public Publisher.Parts publishing() {
        return publishing;
    }

    public PublisherCounts publisherCounts() {
        return proposals.counts();
    }

    public Fanout fanout() {
        return fanout;
    }

    public ReaderPool readers() {
        return readers;
    }

    public FoldedReads folded() {
        return folded;
    }

    /** On behalf of the node itself. */
    public RoomReads rooms() {
        return rooms;
    }

    public RoomLists roomLists() {
        return roomLists;
    }

    public ChannelDeleter deleter() {
        return deleter;
    }

    public PresenceDesk presence() {
        return presence;
    }

    /** The sessions of this node. */
    public SessionRegistry sessions() {
        return sessions;
    }

    /** Ends all sessions and stops. */
    @Override
    public void close() {
        sessions.close();
        presence.close();
        fanout.close();
        loops.close();
        sources.close();
        proposals.close();
        channels.close();
        readers.close();
    }

    /**
     * What messaging is made of.
     *
     * @param self who this node is
     * @param audit records moderators' changes
     * @param replication its replicas and the control state
     * @param locations where the other nodes, leaders and replicas are
     * @param channelFactory makes a channel to another node's {@code host:port}, without connecting yet; closed with this
     * @param time the clocks
     * @param random spreads retries and slots
     * @param metrics where to count
     * @param sessionLimits limits of sessions
     * @param fanoutLimits limits of the fan-out
     */
    public record Parts(
            NodeIdentity self,
            Audit audit,
            Replication replication,
            Locations locations,
            Function<String, ManagedChannel> channelFactory,
            TimeSource time,
            RandomGenerator random,
            MetricRegistry metrics,
            SessionLimits sessionLimits,
            FanoutLimits fanoutLimits) {
        public Neighbours neighbours() {
            return locations.neighbours();
        }
    }
}
