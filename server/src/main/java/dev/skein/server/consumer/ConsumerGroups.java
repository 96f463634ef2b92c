package dev.skein.server.consumer;

import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.GroupDescription;
import dev.skein.proto.admin.v1.GroupStart;
import dev.skein.proto.client.v1.JoinGroup;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.InspectShardRequest;
import dev.skein.proto.node.v1.InspectShardResponse;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.GroupRules;
import dev.skein.replication.control.GroupSpecs;
import dev.skein.server.consumer.ShardInspector.Report;
import dev.skein.server.consumer.link.LeaderLinks;
import dev.skein.server.consumer.link.LeaseService;
import dev.skein.server.consumer.link.LocalShards;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.peer.locate.LeaderDirectory;
import dev.skein.server.runtime.loop.Loop;
import io.grpc.BindableService;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The consumer groups as one node serves them, with or without storage: it admits workers, and collects lag from the
 * shards' leaders. It checks no credentials. Thread-safe; never blocks.
 */
public final class ConsumerGroups {
    /** Bytes of a worker's name. Reached: INVALID_ARGUMENT. */
    static final int WORKER_NAME_BYTES_MAX = 64;

    /** How long reading the metrics waits for a shard, which may count a backlog for a second. */
    private static final long METRICS_WAIT_MILLIS = 2_000;

    /** How long a committed change waits for the shards' leaders. One that is late follows when it can. */
    private static final long CHANGE_WAIT_MILLIS = 1_500;

    private final NodeId self;
    private final Replication replication;
    private final MessagingServices messaging;
    private final LocalShards local;
    private final LeaderLinks links;
    private final ShardInspector inspector;
    private final GroupMetrics metrics;
    private final Set<Worker> workers = ConcurrentHashMap.newKeySet();
    private final AtomicLong joined = new AtomicLong();

    public ConsumerGroups(MessagingServices messaging) {
        MessagingServices.Parts node = messaging.parts();
        this.messaging = messaging;
        self = node.self().node();
        replication = node.replication();
        local = new LocalShards(replication);
        links = new LeaderLinks(self, local, messaging.peers(), messaging.loops(), node.time());
        inspector = new ShardInspector(messaging.calls(), local);
        metrics = new GroupMetrics(node.metrics(), this::describeLedShards);
        node.metrics().gauge("group.workers", () -> workers::size);
        replication.onControl(state -> {
            metrics.update(state);
            workers.forEach(this::endIfDeleted);
        });
    }

    /** For the peer port. */
    public BindableService peerService() {
        return new LeaseService(local, messaging.loops());
    }

    /**
     * The control state of a cluster that has consumer groups.
     *
     * @throws ReplicationException STARTING
     */
    public ControlState state() {
        ControlState state = replication.control();
        FeatureGate.requireServing(state);
        return state;
    }

    /**
     * A group's definition, with its webhook's secret on a storage node.
     *
     * @throws ReplicationException INVALID_ARGUMENT, NOT_FOUND, or as {@link #state}
     */
    public ConsumerGroup find(String name) {
        ControlState state = state();
        try {
            GroupSpecs.checkName(name);
        } catch (IllegalArgumentException invalid) {
            throw new ReplicationException(Reason.REASON_INVALID_ARGUMENT, String.valueOf(invalid.getMessage()));
        }
        return GroupRules.find(state, name).orElseThrow(() -> new ReplicationException(GroupRules.notFound(name)));
    }

    /** Throws {@link ReplicationException} unless a namespace exists and is open to clients. */
    public void requireNamespace(String name) {
        if (messaging.shards().namespace(name).isEmpty()) {
            throw new ReplicationException(messaging.shards().unknown(name));
        }
    }

    /**
     * Adds a worker to a group. Call it on the loop; the listener is first called in a later task.
     *
     * @throws ReplicationException as {@link #find}
     */
    public Worker join(JoinGroup request, Loop loop, Worker.Listener listener) {
        return join(find(request.getGroup()), request, loop, listener);
    }

    /** The same for a group that the caller has found and checked. */
    public Worker join(ConsumerGroup group, JoinGroup request, Loop loop, Worker.Listener listener) {
        String name = request.getWorker();
        if (request.getWorkerBytes().size() > WORKER_NAME_BYTES_MAX
                || name.codePoints().anyMatch(Printable::isUnsafe)) {
            String expected = "at most " + WORKER_NAME_BYTES_MAX + " bytes without control characters";
            throw new ReplicationException(
                    Reason.REASON_INVALID_ARGUMENT, Checks.text("worker", Printable.excerpt(name), expected));
        }
        List<ShardId> shards = ShardDefinitions.shards(replication.control(), ShardDefinitions.channels(group));
        if (shards.isEmpty()) {
            throw new ReplicationException(GroupRules.notFound(group.getSpec().getName()));
        }
        String unique = GroupSummary.attachmentName(self, joined.incrementAndGet(), name);
        Worker worker = new Worker(this, group, shards, unique, loop, listener);
        workers.add(worker);
        endIfDeleted(worker);
        worker.start();
        worker.credit(Integer.toUnsignedLong(request.getCredit()));
        return worker;
    }

    /** The wanted groups with their lag, but without the lists of shards and workers. Fails as {@link #state}. */
    public CompletableFuture<List<GroupDescription>> list(Predicate<ConsumerGroup> wanted) {
        return failing(() ->
                        describe(state().getGroupsList().stream().filter(wanted).toList(), inspector::inspect))
                .thenApply(all -> all.stream()
                        .map(each -> each.toBuilder()
                                .clearShards()
                                .clearWorkers()
                                .clearFailing()
                                .build())
                        .toList());
    }

    /** A group with its lag and workers. A shard that does not respond is reported as such. Fails as {@link #find}. */
    public CompletableFuture<GroupDescription> describe(String name) {
        return failing(() -> describe(List.of(find(name)), inspector::inspect)).thenApply(one -> one.get(0));
    }

    /**
     * The start that separates the messages acknowledged before this call from those published after it has
     * completed. Fails with NO_LEADER if a shard does not respond.
     */
    public CompletableFuture<GroupStart> latest(ChannelPattern channels) {
        return all(ShardDefinitions.shards(replication.control(), channels).stream()
                        .map(shard -> inspector.inspect(shard, List.of()))
                        .toList())
                .thenApply(this::startAfter);
    }

    private GroupStart startAfter(List<Report> ends) {
        GroupStart.Builder start = GroupStart.newBuilder().setLatest(true);
        ends.forEach(report -> start.addAfterIndexes(end(report)));
        ends.forEach(report -> start.addAfterEpochs(report.response().getEpoch()));
        return start.build();
    }

    /** Retries or skips failing messages in some shards, and returns their number. */
    public CompletableFuture<Long> act(List<ShardId> shards, InspectShardRequest action) {
        return all(shards.stream()
                        .map(shard -> inspector.inspect(shard, List.of(), action))
                        .toList())
                .thenApply(reports ->
                        reports.stream().mapToLong(ConsumerGroups::affected).sum());
    }

    /** Completes when the leaders of a group's shards follow its present definition, or after a short time. */
    public CompletableFuture<?> awaitLeaders(ConsumerGroup group) {
        long version = replication.control().getVersion();
        return describe(List.of(group), (shard, groups) -> inspector.inspect(shard, groups, version))
                .completeOnTimeout(List.of(), CHANGE_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    LeaderDirectory leaders() {
        return messaging.publishing().leaders();
    }

    LeaderLinks links() {
        return links;
    }

    GroupMetrics metrics() {
        return metrics;
    }

    TimeSource time() {
        return messaging.parts().time();
    }

    void left(Worker worker) {
        workers.remove(worker);
    }

    private void endIfDeleted(Worker worker) {
        String name = worker.group().getSpec().getName();
        if (GroupRules.find(replication.control(), name)
                .filter(present -> present.getId() == worker.group().getId())
                .isEmpty()) {
            worker.end(worker.deleted());
        }
    }

    /** Asks each shard once, for all of its groups. */
    private CompletableFuture<List<GroupDescription>> describe(
            List<ConsumerGroup> groups, BiFunction<ShardId, List<ConsumerGroup>, CompletableFuture<Report>> ask) {
        ControlState state = replication.control();
        Map<ShardId, List<ConsumerGroup>> byShard = new LinkedHashMap<>();
        for (ConsumerGroup group : groups) {
            for (ShardId shard : ShardDefinitions.shards(state, ShardDefinitions.channels(group))) {
                byShard.computeIfAbsent(shard, key -> new ArrayList<>()).add(group);
            }
        }
        return all(byShard.entrySet().stream()
                        .map(entry -> ask.apply(entry.getKey(), entry.getValue()))
                        .toList())
                .thenApply(reports -> GroupSummary.of(groups, reports));
    }

    /** Other shards refuse, and so add nothing. */
    private CompletableFuture<List<GroupDescription>> describeLedShards() {
        return describe(
                replication.control().getGroupsList(),
                (shard, groups) -> local.inspect(ShardInspector.request(shard, groups))
                        .completeOnTimeout(
                                InspectShardResponse.getDefaultInstance(), METRICS_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                        .thenApply(response -> new Report(shard, groups, self.value(), response)));
    }

    private static long affected(Report report) {
        if (report.response().hasError()) {
            throw new ReplicationException(
                    Reason.REASON_OUTCOME_UNKNOWN, report.response().getError().getText());
        }
        return report.response().getAffected();
    }

    private static long end(Report report) {
        if (report.response().hasError()) {
            throw new ReplicationException(
                    Reason.REASON_NO_LEADER,
                    "the latest message is unknown: "
                            + report.response().getError().getText());
        }
        return report.response().getEndIndex();
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    private static <T> CompletableFuture<T> failing(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (ReplicationException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }
}
