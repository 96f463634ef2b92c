package dev.skein.replication.jraft.rpc;

import static dev.skein.core.testing.Eventually.eventually;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.codahale.metrics.MetricRegistry;
import dev.skein.core.Limits;
import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.replication.ElectionTiming;
import dev.skein.replication.LiveTiming;
import dev.skein.replication.RaftTiming;
import dev.skein.replication.jraft.patch.GroupNode;
import dev.skein.replication.jraft.stream.EntrySource;
import dev.skein.replication.jraft.stream.LinkConfig;
import dev.skein.replication.jraft.stream.LinkEnvironment;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Several nodes with real links in one JVM; every ordered pair has a wire that can be cut. */
final class LinkedNodes implements AutoCloseable {

    /** Stands for the event loop of all connections. */
    private static final Executor LOOP = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "event-loop");
        thread.setDaemon(true);
        return thread;
    });

    static final EntrySource NO_ENTRIES = (group, first, last, verbatim) -> {
        throw new IOException("group: " + group + " (expected: a group of this node)");
    };

    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    private static final Duration NEVER = Duration.ofHours(1);

    final class Member {
        final NodeId id;
        final RaftLinks links;
        final MetricRegistry metrics = new MetricRegistry();
        final AtomicInteger channels = new AtomicInteger();
        final Map<NodeId, WireProxy> wires = new LinkedHashMap<>();
        final Map<String, NodeImpl> replicas = new LinkedHashMap<>();
        final Map<String, RecordingMachine> machines = new LinkedHashMap<>();
        final SwitchedDisk disk = new SwitchedDisk();
        private final Server server;

        Member(NodeId id, String cluster, EntrySource entries) throws IOException {
            this.id = id;
            LinkConfig config = new LinkConfig(
                    cluster,
                    id,
                    1,
                    silent ? NEVER : Duration.ofMillis(10),
                    Duration.ofSeconds(2),
                    silent ? NEVER : Duration.ofMillis(300),
                    silent ? NEVER.multipliedBy(2) : Duration.ofMillis(1_500));
            links = new RaftLinks(
                    config,
                    new LinkEnvironment(
                            this::address,
                            this::channel,
                            () -> LOOP,
                            entries,
                            metrics,
                            TimeSource.system(),
                            new Random(7),
                            disk));
            NettyServerBuilder builder = NettyServerBuilder.forAddress(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .maxInboundMessageSize(Limits.GRPC_MESSAGE_BYTES_MAX);
            links.services().forEach(builder::addService);
            server = builder.build().start();
            links.start();
        }

        private Optional<String> address(NodeId peer) {
            return Optional.ofNullable(wires.get(peer)).map(WireProxy::address);
        }

        private ManagedChannel channel(String address) {
            channels.incrementAndGet();
            return CountedChannels.build(NettyChannelBuilder.forTarget(address));
        }

        PeerId peer() {
            return links.self();
        }

        NodeImpl replica(String group) {
            return replicas.get(group);
        }

        RecordingMachine machine(String group) {
            return machines.get(group);
        }
    }

    /** JRaft keeps one registry of nodes for the process, and several tests run at a time. */
    private final String suffix = "-linked" + CLUSTERS.incrementAndGet();

    final List<Member> members = new ArrayList<>();
    private @Nullable Path snapshots;
    private volatile @Nullable Member onlyVoter;
    private boolean silent;

    /** Lets replicas started from now on take and install snapshots. */
    LinkedNodes withSnapshots(Path directory) {
        snapshots = directory;
        return this;
    }

    /** Of replicas started from now on only this member's may vote, and so stand for election. */
    LinkedNodes onlyVotes(Member member) {
        onlyVoter = member;
        return this;
    }

    LinkedNodes add(String node, String cluster, EntrySource entries) throws IOException {
        members.add(new Member(new NodeId(node + suffix), cluster, entries));
        return this;
    }

    static LinkedNodes three() throws IOException {
        LinkedNodes nodes = new LinkedNodes();
        for (String node : List.of("us-a", "eu-a", "ap-a")) {
            nodes.add(node, "test", NO_ENTRIES);
        }
        return nodes.wire();
    }

    /** Lays the wires between all members. */
    LinkedNodes wire() throws IOException {
        for (Member from : members) {
            for (Member to : members) {
                if (from != to && !from.wires.containsKey(to.id)) {
                    from.wires.put(
                            to.id,
                            new WireProxy(
                                    new InetSocketAddress(InetAddress.getLoopbackAddress(), to.server.getPort())));
                }
            }
        }
        return this;
    }

    /** Members that are added from now on hold their heartbeats indefinitely, and send no pings. */
    LinkedNodes silent() {
        silent = true;
        return this;
    }

    Member member(int i) {
        return members.get(i);
    }

    LinkedNodes connected() {
        for (Member from : members) {
            for (NodeId to : from.wires.keySet()) {
                from.links.connect(to);
            }
        }
        eventually(
                "all links up",
                () -> members.stream().allMatch(m -> m.wires.keySet().stream().allMatch(m.links::isUp)));
        return this;
    }

    /** Starts a replica of a group on every member, heartbeats every tenth of the election timeout. */
    LinkedNodes group(String group, int electionTimeoutMs, int heartbeatFactor, PeerId... absent) {
        return group(group, LiveTiming.fixed(new RaftTiming(electionTimeoutMs, 200, 2)), heartbeatFactor, absent);
    }

    /** The same with a timing whose election timeout may have grown since the start. */
    LinkedNodes group(String group, LiveTiming timing, int heartbeatFactor, PeerId... absent) {
        return group(group, member -> timing, heartbeatFactor, absent);
    }

    LinkedNodes group(String group, Function<Member, LiveTiming> timings, int heartbeatFactor, PeerId... absent) {
        Configuration conf = new Configuration();
        members.forEach(m -> conf.addPeer(m.peer()));
        List.of(absent).forEach(conf::addPeer);
        for (Member member : members) {
            LiveTiming timing = timings.apply(member);
            RecordingMachine machine = new RecordingMachine();
            LinkedNodeOptions options = new LinkedNodeOptions(member.links);
            options.setFsm(machine);
            options.setInitialConf(conf.copy());
            options.setServiceFactory(new MemoryServices());
            options.setLogUri("memory");
            options.setRaftMetaUri("memory");
            if (snapshots != null) {
                options.setSnapshotUri(
                        snapshots.resolve(group + "-" + member.id).toString());
                options.setSnapshotIntervalSecs(0);
            }
            options.setElectionTimeoutMs(timing.atStart().electionTimeoutMillis());
            options.setRaftOptions(raftOptions(heartbeatFactor));
            options.setRpcProcessorThreadPoolSize(3);
            options.setRpcDefaultTimeout(2_000);
            GroupNode node = new GroupNode(group, member.peer(), LogId::new, LogId::new, () -> true);
            member.replicas.put(group, node);
            member.machines.put(group, machine);
            if (!options.start(node, timing, () -> onlyVoter == null || onlyVoter == member)) {
                throw new AssertionError("replica of " + group + " on " + member.id + " did not start");
            }
        }
        return this;
    }

    private static RaftOptions raftOptions(int heartbeatFactor) {
        RaftOptions options = new RaftOptions();
        options.setDisruptorBufferSize(256);
        options.setMaxReplicatorInflightMsgs(32);
        options.setElectionHeartbeatFactor(heartbeatFactor);
        options.setMaxElectionDelayMs(ElectionTiming.DRAWN_SPREAD_MILLIS);
        options.setSync(false);
        return options;
    }

    /** Makes a member start an election at once. */
    void elect(Member member, String group) {
        member.replica(group)
                .handleTimeoutNowRequest(
                        TimeoutNowRequest.newBuilder()
                                .setGroupId(group)
                                .setServerId(member.peer().toString())
                                .setPeerId(member.peer().toString())
                                .setTerm(0)
                                .build(),
                        new RpcRequestClosure(new FrameReply("test", m -> {})));
    }

    Member leader(String group) {
        eventually("a leader of " + group, () -> leaderNow(group).isPresent());
        return leaderNow(group).orElseThrow();
    }

    Optional<Member> leaderNow(String group) {
        return members.stream()
                .filter(m -> m.replica(group) != null && m.replica(group).isLeader(false))
                .findFirst();
    }

    static void propose(Node leader, String text) {
        leader.apply(new Task(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), null));
    }

    @Override
    public void close() throws Exception {
        for (Member member : members) {
            member.replicas.values().forEach(NodeImpl::shutdown);
        }
        for (Member member : members) {
            for (NodeImpl node : member.replicas.values()) {
                node.join();
            }
        }
        for (Member member : members) {
            member.links.close();
            member.server.shutdownNow();
            member.wires.values().forEach(WireProxy::close);
        }
    }
}
