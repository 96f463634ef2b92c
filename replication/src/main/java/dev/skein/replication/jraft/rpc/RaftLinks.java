package dev.skein.replication.jraft.rpc;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import dev.skein.core.NodeId;
import dev.skein.core.Ticks;
import dev.skein.jraft.threads.RaftThreads;
import dev.skein.proto.replication.v1.FetchEntriesRequest;
import dev.skein.proto.replication.v1.HandOver;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.proto.replication.v1.NodeLatency;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.jraft.AnswerTimes;
import dev.skein.replication.jraft.RaftPeers;
import dev.skein.replication.jraft.patch.JRaftProperties;
import dev.skein.replication.jraft.patch.SenderGate;
import dev.skein.replication.jraft.stream.CommitPush;
import dev.skein.replication.jraft.stream.FailureDetector;
import dev.skein.replication.jraft.stream.Hearing;
import dev.skein.replication.jraft.stream.InboundLinks;
import dev.skein.replication.jraft.stream.LatencyWatch;
import dev.skein.replication.jraft.stream.LinkConfig;
import dev.skein.replication.jraft.stream.LinkEnvironment;
import dev.skein.replication.jraft.stream.LinkFence;
import dev.skein.replication.jraft.stream.LinkLimits;
import dev.skein.replication.jraft.stream.LinkMetrics;
import dev.skein.replication.jraft.stream.LinkSetup;
import dev.skein.replication.jraft.stream.LinkThreads;
import dev.skein.replication.jraft.stream.OutgoingStream;
import dev.skein.replication.jraft.stream.PeerLink;
import dev.skein.replication.jraft.stream.RaftMessage;
import dev.skein.replication.jraft.stream.ResponseLanes;
import dev.skein.replication.jraft.stream.SerialLanes;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All links of one node: one outgoing stream per peer for all Raft groups, and the streams of the peers to this node. Made once
 * per process and closed after its Raft nodes. Safe for any thread; nothing here waits.
 */
public final class RaftLinks implements AutoCloseable {

    static {
        JRaftProperties.set();
    }

    private static final Logger log = LoggerFactory.getLogger(RaftLinks.class);
    private static final long TICK_MILLIS = 100;

    /** A step behind others that stand still waits no longer for a thread than this. */
    private static final long RELIEF_MILLIS = 50;

    /** After so long without a step, the first one that is stuck may wait for a whole tick. */
    private static final long RELIEF_IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final List<RaftThreads> POOLS =
            List.of(RaftThreads.shared(), RaftThreads.heartbeats(), RaftThreads.responses());

    /** A tick later than this shows that the process itself stood still, which says nothing about its peers. */
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Time for the other replicas of a new group to start; they learn of it at about the same moment. */
    private static final long FIRST_ELECTION_MILLIS = 100;

    private final LinkSetup setup;
    private final LinkThreads threads;
    /** Whoever reaches this node is reached back: a follower sends nothing until it stands for election, and must not connect then. */
    private final InboundLinks inbound = new InboundLinks(this::linked, this::streamEnded);

    private final RaftRequests requests;
    private final EarlyElections earlyElections;
    private final LinkService service;
    private final Map<NodeId, PeerLink> peers = new ConcurrentHashMap<>();
    private final Set<ReplicatorGroup> groups = ConcurrentHashMap.newKeySet();
    private volatile List<String> unheard = List.of();
    private volatile LinkFence fence = (node, incarnation) -> false;
    private long tickedNanos;

    public RaftLinks(LinkConfig config, LinkEnvironment environment) {
        threads = new LinkThreads(config.self().value());
        AnswerTimes answerTimes = new AnswerTimes(environment.time()::nanoTime, this::responsiveUntilNanos);
        LinkMetrics metrics = new LinkMetrics(environment.metrics());
        metrics.answerMillis(answerTimes::typicalMillis);
        LatencyWatch latency =
                new LatencyWatch(environment.disk(), environment.time().nanoTime());
        long processId = ThreadLocalRandom.current().nextLong();
        setup = new LinkSetup(
                config,
                environment,
                threads,
                metrics,
                answerTimes,
                () -> unheard,
                () -> fence,
                latency,
                processId,
                new AtomicBoolean(true));
        requests = new RaftRequests(setup, new SenderGate(environment.time()));
        earlyElections = new EarlyElections(setup, peers, requests::stand);
        service = new LinkService(setup, requests, inbound);
        tickedNanos = environment.time().nanoTime();
    }

    /** The gRPC services to serve to other nodes; messages of up to {@code Limits.GRPC_MESSAGE_BYTES_MAX} come in. */
    public List<BindableService> services() {
        return List.of(service);
    }

    /** Ends a link at its next message once the fence excludes the storage at the other end. */
    public void refuse(LinkFence storages) {
        fence = storages;
    }

    /** Has a replica stand for election shortly, unless it has seen a term by then. */
    public void standFirst(NodeImpl node) {
        Runnable stand = () -> {
            if (disk().mayStand()) {
                requests.stand(node, node.getNodeId().getPeerId(), 0);
            }
        };
        threads.timer.schedule(stand, FIRST_ELECTION_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Lets Raft nodes of this process start. */
    public void start() {
        NodeManager.getInstance().addAddress(RaftPeers.endpoint(setup.config().self()));
        Ticks.repeat(threads.timer, TICK_MILLIS, TICK_MILLIS, this::tick);
        Ticks.repeat(threads.timer, TICK_MILLIS, TICK_MILLIS, this::relieve);
    }

    /** Looks once more between two ticks, unless the threads are idle. */
    private void relieve() {
        POOLS.forEach(RaftThreads::relieve);
        if (POOLS.stream().anyMatch(pool -> pool.wasUsedWithin(RELIEF_IDLE_NANOS))) {
            threads.timer.schedule(() -> POOLS.forEach(RaftThreads::relieve), RELIEF_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Ends all links. The Raft nodes must have been shut down. */
    @Override
    public void close() {
        NodeManager.getInstance()
                .removeAddress(RaftPeers.endpoint(setup.config().self()));
        peers.values().forEach(PeerLink::close);
        inbound.close();
        threads.close();
    }

    /** This node's name in Raft. */
    public PeerId self() {
        return RaftPeers.peer(setup.config().self(), setup.config().storageIncarnation());
    }

    /**
     * Starts to connect to a peer in the background. Groups ask for their peers by themselves, but only when they have something to
     * send, and then lose that.
     */
    public void connect(NodeId peer) {
        link(peer).want();
    }

    /**
     * Closes the links to nodes that are no members, and removes their metrics. A link that is up stays while it is in
     * use, so that a removed node learns of its removal.
     */
    public void forgetUnless(Predicate<NodeId> member) {
        long now = setup.time().nanoTime();
        peers.forEach((peer, link) -> {
            if (!member.test(peer) && (!link.isUp() || !link.isWanted(now)) && peers.remove(peer, link)) {
                link.close();
                setup.metrics().forget(peer);
            }
        });
    }

    /** Sends the heartbeats that are waiting for others to share a message. */
    public void flushHeartbeats() {
        peers.values().forEach(link -> link.stream().ifPresent(OutgoingStream::flush));
    }

    /** Whether the stream to a peer is up. */
    public boolean isUp(NodeId peer) {
        PeerLink link = peers.get(peer);
        return link != null && link.isUp();
    }

    /** Whether a leadership could be handed to a peer: it is reached, and its disk is well. */
    public boolean mayLead(NodeId peer) {
        PeerLink link = peers.get(peer);
        return link != null && link.isUp() && !link.isReluctant() && hears(peer);
    }

    /** Tells the peers whether this node is still starting, which it is at first. */
    public void starting(boolean on) {
        setup.starting().set(on);
    }

    public boolean isStarting(NodeId peer) {
        PeerLink link = peers.get(peer);
        return link != null && link.isStarting();
    }

    /** Whether a node, which may be this one, is much slower than most others. See {@link LatencyWatch}. */
    public boolean isSlow(NodeId node) {
        PeerLink link = peers.get(node);
        return node.equals(setup.config().self())
                ? setup.latency().isSlow()
                : link != null && link.latency().filter(NodeLatency::getSlow).isPresent();
    }

    /** Changes when the peer restarts. */
    public long processId(NodeId peer) {
        PeerLink link = peers.get(peer);
        return link == null ? 0 : link.processId();
    }

    /** Whether a peer has given a sign of life lately. */
    public boolean hears(NodeId peer) {
        PeerLink link = peers.get(peer);
        return link != null && !link.hearing().isLost(setup.time().nanoTime());
    }

    /** See {@link Hearing#isOnlyStalled}. */
    public boolean isOnlyStalled(NodeId peer) {
        PeerLink link = peers.get(peer);
        return link != null
                && link.hearing().isOnlyStalled(link.detector(), setup.time().nanoTime());
    }

    /** Peers that have answered nothing lately, though somebody here asked. */
    public List<String> unheard() {
        return unheard;
    }

    /** The nodes that a peer last reported as unreachable. */
    public List<String> unheardBy(NodeId peer) {
        PeerLink link = peers.get(peer);
        return link == null ? List.of() : link.hearing().unheard();
    }

    /** Whether a peer says that it doesn't hear somebody whom this node hears. */
    public boolean misses(NodeId peer) {
        List<String> unheard = unheardBy(peer);
        return !unheard.isEmpty()
                && peers.keySet().stream().anyMatch(third -> unheard.contains(third.value()) && hears(third));
    }

    /** Whether a peer says, after whatever this node knows itself, that it hears a third node. */
    public boolean saysItHears(NodeId peer, NodeId third) {
        PeerLink to = peers.get(peer);
        PeerLink toThird = peers.get(third);
        return to != null
                && toThird != null
                && to.hearing()
                        .saysItHears(
                                third.value(), toThird.hearing(), setup.time().nanoTime());
    }

    /** Whether so much waits to be sent to some peer that groups should send less ahead. */
    public boolean areBusy() {
        for (PeerLink link : peers.values()) {
            if (link.queuedBytes() > LinkLimits.QUEUE_BYTES_BUSY) {
                return true;
            }
        }
        return false;
    }

    /** What this node's disk lets it do. */
    public DiskFitness disk() {
        return setup.disk();
    }

    private OptionalLong responsiveUntilNanos(NodeId peer) {
        return mayLead(peer) ? OptionalLong.of(link(peer).hearing().responsiveUntilNanos()) : OptionalLong.empty();
    }

    /**
     * How long a leader waits for its followers' responses. During an overload it waits as long as it may, provided
     * that most nodes still respond to something: stepping down would only add an election to the load.
     */
    int leaseMillis(int configuredMillis) {
        boolean slowButConnected = answerTimes().isOverloaded()
                && 2 * peers.keySet().stream().filter(this::hears).count() >= peers.size();
        return slowButConnected
                ? Math.max(configuredMillis, AnswerTimes.TIMEOUT_MILLIS_MAX)
                : answerTimes().leaseMillis(configuredMillis);
    }

    /** Whether the nodes of a majority of these voters, this one included, respond and have working disks. */
    boolean isQuorumResponsive(List<PeerId> voters) {
        long now = setup.time().nanoTime();
        long responsive = voters.stream()
                .filter(voter -> voter.equals(self())
                        || responsiveUntilNanos(RaftPeers.node(voter)).orElse(now) - now > 0)
                .count();
        return disk().mayLead() && 2 * responsive > voters.size();
    }

    AnswerTimes answerTimes() {
        return setup.answerTimes();
    }

    /** Queues a commit for a follower. It is dropped if it cannot be sent, since the next heartbeat repeats it. */
    void pushCommit(CommitPush push) {
        if (setup.disk().mayLead()) {
            link(RaftPeers.node(push.follower())).push(push);
        }
    }

    /**
     * Asks a follower to stand for election as soon as it has everything up to an index on disk. Lost when the link is down.
     *
     * @param leader this node's name in the group; it proposes nothing more
     * @param term the leader's term
     */
    public void handOver(String group, PeerId leader, PeerId heir, long term, long index) {
        HandOver wish = HandOver.newBuilder()
                .setLeader(leader.toString())
                .setHeir(heir.toString())
                .setTerm(term)
                .setIndex(index)
                .build();
        link(RaftPeers.node(heir)).tell(new RaftMessage(LinkFrame.Kind.HAND_OVER, group, wish.toByteString()).frame(0));
    }

    /**
     * Fetches a group's retained entries of a range from a peer, at the sink's pace.
     *
     * @param firstIndex inclusive
     * @param lastIndex inclusive
     */
    public EntryFetch fetchEntries(NodeId peer, String group, long firstIndex, long lastIndex, EntrySink sink) {
        return fetch(peer, range(group, firstIndex, lastIndex).build(), sink);
    }

    /** Fetches one committed entry as the peer has it, also if it is one of Raft's own. */
    public EntryFetch fetchVerbatim(NodeId peer, String group, long index, EntrySink sink) {
        return fetch(peer, range(group, index, index).setVerbatim(true).build(), sink);
    }

    private static FetchEntriesRequest.Builder range(String group, long firstIndex, long lastIndex) {
        return FetchEntriesRequest.newBuilder()
                .setGroup(group)
                .setFirstIndex(firstIndex)
                .setLastIndex(lastIndex);
    }

    /** The connection of the link to a peer, while it is up. Others may call on it, and must not shut it down. */
    public Optional<Channel> channel(NodeId peer) {
        PeerLink link = peers.get(peer);
        return link == null ? Optional.empty() : link.stream().map(OutgoingStream::channel);
    }

    private EntryFetch fetch(NodeId peer, FetchEntriesRequest request, EntrySink sink) {
        // A lane of its own: a sink that stands still holds up nobody else.
        EntryFetch fetch = new EntryFetch(sink, new SerialLanes(1, threads.disk));
        PeerLink link = link(peer);
        Optional<OutgoingStream> stream = link.stream();
        if (stream.isEmpty()) {
            link.want();
            fetch.fail(Status.UNAVAILABLE
                    .withDescription("link to " + peer + " is down")
                    .asRuntimeException());
            return fetch;
        }
        fetch.start(stream.get(), request);
        return fetch;
    }

    PeerLink link(NodeId peer) {
        PeerLink link = peers.get(peer);
        return link != null
                ? link
                : peers.computeIfAbsent(peer, id -> new PeerLink(id, setup, this::up, this::streamEnded));
    }

    private FailureDetector linked(NodeId peer) {
        connect(peer);
        return link(peer).detector();
    }

    private void streamEnded() {
        checkLeadersIn(0);
    }

    private void checkLeadersIn(long nanos) {
        try {
            threads.timer.schedule(earlyElections::check, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            // No group is left.
        }
    }

    EarlyElections earlyElections() {
        return earlyElections;
    }

    ResponseLanes responseExecutors() {
        return threads.responses;
    }

    void remember(ReplicatorGroup group) {
        groups.add(group);
    }

    void forget(ReplicatorGroup group) {
        groups.remove(group);
    }

    int inboundLinks() {
        return inbound.size();
    }

    /** Lets leaders here start the replicators that the peer's absence prevented; takes each group's lock. */
    private void up(NodeId node, int storageIncarnation) {
        PeerId peer = RaftPeers.peer(node, storageIncarnation);
        groups.forEach(group -> threads.controlLanes.execute(group.hashCode(), () -> check(group, peer)));
    }

    private static void check(ReplicatorGroup group, PeerId peer) {
        try {
            group.checkReplicator(peer, true);
        } catch (RuntimeException e) {
            log.error("cannot start the replicator to {}", peer, e);
        }
    }

    private void tick() {
        long now = setup.time().nanoTime();
        boolean stalled = now - tickedNanos > STALL_NANOS;
        tickedNanos = now;
        try {
            peers.values().forEach(link -> link.tick(now, stalled));
            inbound.tick();
            long untilSuspectNanos = earlyElections.check();
            if (untilSuspectNanos < TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS)) {
                checkLeadersIn(untilSuspectNanos);
            }
            setup.latency().tick(peers.values(), now);
            unheard = peers.entrySet().stream()
                    .filter(peer -> peer.getValue().isUnheard(now))
                    .map(peer -> peer.getKey().value())
                    .toList();
        } catch (RuntimeException | Error e) {
            // Thrown on, it would have been the last tick.
            log.error("tick of the links failed", e);
        }
    }
}
