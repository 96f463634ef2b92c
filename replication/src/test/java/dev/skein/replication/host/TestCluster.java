package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.FeatureLevel;
import dev.skein.core.FileTree;
import dev.skein.core.Limits;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.core.testing.FreePorts;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.JoinRequest;
import dev.skein.proto.replication.v1.JoinResponse;
import dev.skein.proto.replication.v1.MembershipGrpc;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.replication.CatchUpRate;
import dev.skein.replication.DiskRules;
import dev.skein.replication.DumpedMessage;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.RaftTiming;
import dev.skein.replication.ReplicaReport;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ScrubConfig;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.rpc.CountedChannels;
import dev.skein.replication.jraft.rpc.WireProxy;
import dev.skein.wire.SectionView;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Several replication nodes in this process: real Raft, RocksDB, node logs and gRPC over loopback.
 *
 * <p>Tests name a node by its place, as in {@code us-a}. Its {@link #id} also has the cluster's number, because JRaft
 * keeps one registry of nodes for the process and several clusters run at a time.
 */
final class TestCluster implements AutoCloseable {

    private static final long DEADLINE_SECONDS = 60;

    /** Stands for the event loop of all connections. */
    private static final Executor LOOP = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "event-loop");
        thread.setDaemon(true);
        return thread;
    });

    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    private final String suffix = "-" + CLUSTERS.incrementAndGet();
    private final Path directory;
    private final List<NodeRecord> founders = new ArrayList<>();
    /** Nodes that were added or moved since the founding. */
    private final Map<String, NodeRecord> later = new ConcurrentHashMap<>();

    private final Queue<String> seeds = new ConcurrentLinkedQueue<>();
    private final Map<String, Member> members = new LinkedHashMap<>();
    private final Queue<String> fatal = new ConcurrentLinkedQueue<>();
    private final Queue<WireProxy> wires = new ConcurrentLinkedQueue<>();
    private final Map<String, WireProxy> ways = new ConcurrentHashMap<>();
    private final Map<String, Integer> levels = new ConcurrentHashMap<>();
    private boolean cuttable;
    private int electionTimeoutMillis;
    private long snapshotEntries = 1_000_000;
    private ScrubConfig scrub = ScrubConfig.standard();
    private long catchUpBytesPerSecond = CatchUpRate.BYTES_PER_SECOND_DEFAULT;
    private final Map<String, MetricRegistry> metrics = new ConcurrentHashMap<>();
    private DiskRules disk = DiskRules.STANDARD;

    /** A cluster of one node in each place, written region/zone. */
    TestCluster(Path directory, String... places) throws IOException {
        this.directory = directory;
        System.setProperty("skein.disk.faults", "true");
        Stream.of(places).map(this::newRecord).forEach(founders::add);
    }

    private NodeRecord newRecord(String place) {
        String[] parts = place.split("/");
        return NodeRecord.newBuilder()
                .setNode(id(parts[0] + "-" + parts[1]).value())
                .setRegion(parts[0])
                .setZone(parts[1])
                .setPeerAddress(freeAddress())
                .build();
    }

    private static String freeAddress() {
        return "127.0.0.1:" + FreePorts.take();
    }

    /** Prepares a node that is no founder, and makes it a seed. */
    TestCluster add(String place) {
        NodeRecord node = newRecord(place);
        later.put(name(node.getNode()), node);
        seeds(name(node.getNode()));
        return this;
    }

    /** Gives a stopped node another address for all its later starts. */
    String move(String node) {
        String address = freeAddress();
        later.put(node, record(node).toBuilder().setPeerAddress(address).build());
        return address;
    }

    /** Adds a node's present address to the seeds of all nodes. */
    void seeds(String node) {
        seeds.add(record(node).getPeerAddress());
    }

    void forgetSeeds() {
        seeds.clear();
    }

    /** Whether the node has a snapshot of the control state at this version or a later one. */
    boolean hasControlSnapshot(String node, long version) {
        String prefix = "snapshot_";
        String[] names = controlDirectoryOf(node).resolve("snapshot").toFile().list();
        return names != null
                && Stream.of(names)
                        .filter(name -> name.startsWith(prefix))
                        .anyMatch(name -> Long.parseLong(name.substring(prefix.length())) >= version);
    }

    NodeId id(String node) {
        return new NodeId(node + suffix);
    }

    /** The name that tests use for a node's id. */
    String name(String id) {
        return id.substring(0, id.lastIndexOf(suffix));
    }

    /** What the control state on us-a says about a node. */
    NodeRecord registered(String node) {
        return find(node("us-a").control().getNodesList(), node).orElse(NodeRecord.getDefaultInstance());
    }

    private Optional<NodeRecord> find(List<NodeRecord> records, String node) {
        return records.stream()
                .filter(each -> name(each.getNode()).equals(node))
                .findFirst();
    }

    /** Each node reaches each other by a wire of its own. */
    TestCluster cuttable() {
        cuttable = true;
        return this;
    }

    /** Leaders outlast a pause of this process that is shorter. */
    TestCluster electionTimeout(int millis) {
        electionTimeoutMillis = millis;
        return this;
    }

    /** Nothing passes between two nodes any more, or everything again. */
    void cut(String one, String other, boolean on) {
        for (WireProxy way : List.of(way(one, other), way(other, one))) {
            if (on) {
                way.silence();
            } else {
                way.heal();
            }
        }
    }

    private WireProxy way(String from, String to) {
        return ways.computeIfAbsent(from + " to " + to, key -> {
            try {
                WireProxy wire = new WireProxy(socketAddress(record(to).getPeerAddress()));
                wires.add(wire);
                return wire;
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
    }

    private ManagedChannel channelByWay(String from, String address) {
        String to = founders.stream()
                .filter(node -> node.getPeerAddress().equals(address))
                .findFirst()
                .orElseThrow()
                .getNode();
        return channel(way(name(from), name(to)).address());
    }

    /** The highest feature level that a node reports from its next start on. */
    TestCluster featureLevelMax(String node, int level) {
        levels.put(node, level);
        return this;
    }

    TestCluster snapshotEvery(long entries) {
        snapshotEntries = entries;
        return this;
    }

    /** Looks for rot all the time. */
    TestCluster scrubbing() {
        scrub = new ScrubConfig(1L << 30, Duration.ofMillis(200));
        return this;
    }

    /** For nodes that start from now on. */
    TestCluster catchUpRate(long bytesPerSecond) {
        catchUpBytesPerSecond = bytesPerSecond;
        return this;
    }

    /** The metrics of a node since its last start. */
    MetricRegistry metrics(String node) {
        return metrics.get(node);
    }

    TestCluster diskRules(DiskRules rules) {
        disk = rules;
        return this;
    }

    /** What nodes said when their storage failed. */
    Queue<String> fatal() {
        return fatal;
    }

    /** Makes a node's disk sick by a word; an empty one makes it well. */
    void disk(String node, String word) throws IOException {
        Path file = directoryOf(node).resolve("disk-fault");
        if (word.isEmpty()) {
            Files.deleteIfExists(file);
        } else {
            Path unfinished = Files.writeString(file.resolveSibling("disk-fault.new"), word);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    TestCluster startAll() {
        List<CompletableFuture<Void>> starts = new ArrayList<>();
        founders.forEach(node -> starts.add(
                CompletableFuture.runAsync(() -> start(name(node.getNode())), task -> new Thread(task).start())));
        starts.forEach(CompletableFuture::join);
        return this;
    }

    void start(String node) {
        offer(node);
        node(node).start();
    }

    /** Offers every node's services, and starts none: each answers others that join. */
    TestCluster offerAll() {
        founders.forEach(node -> offer(name(node.getNode())));
        return this;
    }

    void offer(String... nodes) {
        Stream.of(nodes).forEach(this::offer);
    }

    private void offer(String node) {
        put(node, offered(record(node), directoryOf(node)));
    }

    private void put(String node, Member member) {
        synchronized (members) {
            members.put(node, member);
        }
    }

    /** Starts a node at another address than before. */
    void startElsewhere(String node) throws IOException {
        put(node, twin(node, directoryOf(node)));
        node(node).start();
    }

    /** A process of a node's name at an address of its own, offered but not started; the caller closes it. */
    Member twin(String node, Path storage) throws IOException {
        NodeRecord self = record(node).toBuilder()
                .setPeerAddress("127.0.0.1:" + FreePorts.take())
                .build();
        return offered(self, storage);
    }

    /** Starts a node to and from which each connection carries only so many bytes a second. */
    void startBehindNarrowWire(String node, long bytesPerSecond) throws IOException {
        int port = FreePorts.take();
        NodeRecord self = record(node).toBuilder()
                .setPeerAddress(wire("127.0.0.1:" + port, bytesPerSecond))
                .build();
        ReplicationNode replication =
                new ReplicationNode(config(self, directoryOf(node), address -> channel(wire(address, bytesPerSecond))));
        put(node, new Member(replication, serve("127.0.0.1:" + port, replication)));
        replication.start();
    }

    /** Bytes that came through narrow wires. */
    long carried() {
        return wires.stream().mapToLong(WireProxy::carried).sum();
    }

    private String wire(String address, long bytesPerSecond) {
        try {
            WireProxy wire = new WireProxy(socketAddress(address), bytesPerSecond);
            wires.add(wire);
            return wire.address();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Member offered(NodeRecord self, Path storage) {
        ReplicationNode replication = new ReplicationNode(config(
                self, storage, cuttable ? address -> channelByWay(self.getNode(), address) : TestCluster::channel));
        return new Member(replication, serve(self.getPeerAddress(), replication));
    }

    private NodeRecord record(String node) {
        return later.containsKey(node) ? later.get(node) : find(founders, node).orElseThrow();
    }

    /** Starts nodes that are offered, together. */
    void begin(String... nodes) {
        CompletableFuture<?>[] starts = Stream.of(nodes)
                .map(node -> CompletableFuture.runAsync(node(node)::start, task -> new Thread(task).start()))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(starts)
                .orTimeout(DEADLINE_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** What a node answers to one that has new storage and wants to join. */
    JoinResponse join(String node, String asking) {
        return join(node, asking, true);
    }

    /** What a node answers to one that wants to join. */
    JoinResponse join(String node, String asking, boolean fresh) {
        ManagedChannel channel = channel(record(node).getPeerAddress());
        try {
            return MembershipGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                    .join(JoinRequest.newBuilder()
                            .setClusterId("test")
                            .setConfigHash("hash")
                            .setNode(id(asking).value())
                            .setFresh(fresh)
                            .setFeatureLevel(FeatureLevel.SUPPORTED)
                            .build());
        } finally {
            channel.shutdownNow();
        }
    }

    private ReplicationConfig config(NodeRecord self, Path storage, Function<String, ManagedChannel> channels) {
        return new ReplicationConfig(
                "test",
                "hash",
                self.getFeatureLevel() > 0
                        ? self
                        : self.toBuilder()
                                .setFeatureLevel(levels.getOrDefault(name(self.getNode()), FeatureLevel.SUPPORTED))
                                .build(),
                founders,
                founders.stream().map(NodeRecord::getRegion).distinct().toList(),
                storage,
                new RaftTiming(Math.max(500, electionTimeoutMillis), 200, 5),
                new RaftTiming(Math.max(500, electionTimeoutMillis), 200, 5),
                1 << 20,
                snapshotEntries,
                1L << 40,
                disk,
                scrub,
                catchUpBytesPerSecond,
                channels,
                () -> LOOP,
                metrics.compute(name(self.getNode()), (node, earlier) -> new MetricRegistry()),
                TimeSource.system(),
                new Random(),
                fatal::add,
                fatal::add,
                () -> List.copyOf(seeds));
    }

    private static ManagedChannel channel(String address) {
        return CountedChannels.build(
                NettyChannelBuilder.forTarget(address).maxInboundMessageSize(Limits.GRPC_MESSAGE_BYTES_MAX));
    }

    private static Server serve(String listen, ReplicationNode replication) {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(socketAddress(listen))
                .maxInboundMessageSize(Limits.GRPC_MESSAGE_BYTES_MAX);
        replication.services().forEach(builder::addService);
        try {
            return builder.build().start();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static InetSocketAddress socketAddress(String text) {
        String[] parts = text.split(":");
        return new InetSocketAddress(parts[0], Integer.parseInt(parts[1]));
    }

    Path directoryOf(String node) {
        return directory.resolve(node);
    }

    /** Size of a node's log on disk. */
    long logBytes(String node) {
        try (Stream<Path> files = Files.list(directoryOf(node).resolve("log"))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** How many snapshots of a shard a node has on disk. */
    long snapshots(String node, ShardId shard) {
        Path directory = directoryOf(node)
                .resolve("groups")
                .resolve(GroupNames.of(shard))
                .resolve("snapshot");
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith("snapshot_"))
                    .count();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    Path controlDirectoryOf(String node) {
        return directoryOf(node).resolve("groups").resolve(GroupNames.CONTROL);
    }

    ReplicationNode node(String node) {
        synchronized (members) {
            return members.get(node).replication();
        }
    }

    /** Stops a node as a process end would, but with its storage closed. */
    void stop(String node) {
        members.remove(node).close();
    }

    /** Deletes a stopped node's storage. */
    void wipe(String node) throws IOException {
        FileTree.delete(directoryOf(node));
    }

    void awaitNewestLevel() {
        members.forEach((node, member) -> eventually(
                "the newest feature level on " + node,
                () -> member.replication().control().getFeatureLevel() == FeatureLevel.SUPPORTED));
    }

    /** Returns when every running node has opened its replicas of the namespace. */
    void createNamespace(NamespaceSpec spec) {
        propose(ControlCommand.newBuilder().setCreateNamespace(spec));
        members.forEach(
                (node, member) -> eventually(node + " has opened its replicas", () -> hasOpened(node, spec.getName())));
    }

    private boolean hasOpened(String node, String namespace) {
        String id = id(node).value();
        return node(node).control().getNamespacesList().stream()
                .filter(each -> each.getSpec().getName().equals(namespace))
                .flatMap(each -> each.getPlacementsList().stream())
                .filter(placement -> placement.getVotersList().contains(id)
                        || placement.getLearnersList().contains(id))
                .allMatch(placement -> node(node)
                        .replica(new ShardId(namespace, placement.getShard()))
                        .isPresent());
    }

    void alterNamespace(AlterNamespaceRequest.Builder change) {
        propose(ControlCommand.newBuilder().setAlterNamespace(change));
    }

    /** Returns when every running node has applied the command. A commit alone needs only a quorum. */
    void propose(ControlCommand.Builder wanted) {
        ControlCommand command = wanted.setCommandId(new Random().nextLong())
                .setTimeMs(System.currentTimeMillis())
                .build();
        Map<Reason, String> refusals = new TreeMap<>();
        BooleanSupplier taken = () -> members.values().stream().anyMatch(member -> takes(member, command, refusals));
        try {
            eventually("control command taken: " + command, taken);
        } catch (AssertionError never) {
            throw new AssertionError(never.getMessage() + "refusals: " + refusals, never);
        }
        long version = members.keySet().stream()
                .mapToLong(node -> node(node).control().getVersion())
                .max()
                .orElseThrow();
        members.forEach((node, member) -> eventually(
                node + " has applied " + command.getCommandCase(),
                () -> member.replication().control().getVersion() >= version));
    }

    private static boolean takes(Member member, ControlCommand command, Map<Reason, String> refusals) {
        try {
            member.replication().proposeControl(command).get(5, TimeUnit.SECONDS);
            return true;
        } catch (Exception failure) {
            Reason reason = failure.getCause() instanceof ReplicationException refusal
                    ? refusal.error().getReason()
                    : Reason.REASON_OUTCOME_UNKNOWN;
            refusals.put(reason, failure.toString());
            // An earlier attempt that timed out or lost its leader may have been committed.
            return reason == Reason.REASON_ALREADY_EXISTS && refusals.containsKey(Reason.REASON_OUTCOME_UNKNOWN);
        }
    }

    /** The replica that leads the shard. */
    ShardReplica leader(ShardId shard) {
        eventually(
                shard + " led",
                () -> members.values().stream()
                        .anyMatch(member -> member.replication()
                                .replica(shard)
                                .map(ShardReplica::isLeader)
                                .orElse(false)));
        return members.values().stream()
                .flatMap(member -> member.replication().replica(shard).stream())
                .filter(ShardReplica::isLeader)
                .findFirst()
                .orElseGet(() -> leader(shard));
    }

    String leaderNode(ShardId shard) {
        leader(shard);
        return members.entrySet().stream()
                .filter(entry -> entry.getValue()
                        .replication()
                        .replica(shard)
                        .map(ShardReplica::isLeader)
                        .orElse(false))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseGet(() -> leaderNode(shard));
    }

    /** Publishes at whoever leads, again and again until it is accepted: what a gateway does. */
    PublishOutcome.Accepted publish(ShardId shard, PublishSection section) {
        List<PublishOutcome.Accepted> accepted = new ArrayList<>();
        List<PublishOutcome> last = new ArrayList<>();
        eventually("published", () -> {
            PublishOutcome outcome = publishOnce(shard, section);
            last.add(outcome);
            if (outcome instanceof PublishOutcome.Accepted done) {
                accepted.add(done);
                return true;
            }
            return false;
        });
        return accepted.get(0);
    }

    PublishOutcome publishOnce(ShardId shard, PublishSection section) {
        return publishing(shard, section).orTimeout(20, TimeUnit.SECONDS).join();
    }

    /** Publishes at whoever leads; the outcome may never come. */
    CompletableFuture<PublishOutcome> publishing(ShardId shard, PublishSection section) {
        CompletableFuture<PublishOutcome> outcome = new CompletableFuture<>();
        leader(shard).publish(view(section), outcome::complete);
        return outcome;
    }

    static PublishSection section(String channel, ByteString producer, long sequence, String... texts) {
        SectionChannel.Builder part = SectionChannel.newBuilder().setChannel(channel);
        for (String text : texts) {
            part.addMessages(MessageBody.newBuilder()
                    .setPayload(ByteString.copyFromUtf8(text))
                    .build()
                    .toByteString());
        }
        return PublishSection.newBuilder()
                .setProducer(producer)
                .setFirstSequence(sequence)
                .addChannels(part)
                .build();
    }

    private static SectionView view(PublishSection section) {
        try {
            return SectionView.of(section.toByteString());
        } catch (InvalidProtocolBufferException impossible) {
            throw new AssertionError(impossible);
        }
    }

    List<DumpedMessage> dump(String node, ShardId shard) {
        List<DumpedMessage> rows = new ArrayList<>();
        node(node).replica(shard).orElseThrow().dump(rows::add);
        return rows.stream()
                .filter(row -> row.serial() > 0)
                .map(TestCluster::withoutAppliedIndex)
                .toList();
    }

    /** Running replicas also apply entries without messages, so two dumps of the same messages can differ in it. */
    private static DumpedMessage withoutAppliedIndex(DumpedMessage row) {
        return new DumpedMessage(
                row.channel(),
                row.epoch(),
                row.serial(),
                row.shardSerial(),
                row.timeMillis(),
                row.messageId(),
                row.producer(),
                row.sequence(),
                row.payloadCrc(),
                row.firstSerial(),
                0);
    }

    /** Whether the node's replica has so many messages, all of them readable. */
    boolean holds(String node, ShardId shard, int messages) {
        if (node(node).replica(shard).isEmpty()) {
            return false;
        }
        try {
            return dump(node, shard).size() == messages;
        } catch (ReplicationException stillFetching) {
            return false;
        }
    }

    /** Waits until every running member of the shard has a replica, and all have the same applied index and digest. */
    void awaitEqualReplicas(ShardId shard) {
        eventually(shard + " equal everywhere: " + reports(shard), () -> {
            List<ShardReplica> replicas = members.values().stream()
                    .flatMap(member -> member.replication().replica(shard).stream())
                    .toList();
            long digests = replicas.stream()
                    .map(replica -> replica.report().digest())
                    .distinct()
                    .count();
            long indexes = replicas.stream()
                    .map(replica -> replica.report().appliedIndex())
                    .distinct()
                    .count();
            return digests == 1 && indexes == 1 && replicas.stream().allMatch(this::seesOnlyOpenMembers);
        });
    }

    private boolean seesOnlyOpenMembers(ShardReplica replica) {
        ReplicaReport report = replica.report();
        return Stream.concat(report.voters().stream(), report.learners().stream())
                .map(member -> members.get(name(member.value())))
                .allMatch(member -> member == null
                        || member.replication().replica(replica.shard()).isPresent());
    }

    String reports(ShardId shard) {
        StringBuilder text = new StringBuilder();
        members.forEach((name, member) -> member.replication()
                .replica(shard)
                .ifPresent(
                        replica -> text.append('\n').append(name).append(": ").append(replica.report())));
        return text.toString();
    }

    @Override
    public void close() {
        // After a failed test a disk may still be stalled, and its node would never stop.
        members.keySet()
                .forEach(
                        node -> directoryOf(node).resolve("disk-fault").toFile().delete());
        List.copyOf(members.keySet()).forEach(this::stop);
        wires.forEach(WireProxy::close);
    }

    /** One node. */
    record Member(ReplicationNode replication, Server server) implements AutoCloseable {

        @Override
        public void close() {
            server.shutdownNow();
            replication.close();
        }
    }
}
