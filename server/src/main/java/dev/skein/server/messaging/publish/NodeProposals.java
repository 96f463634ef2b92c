package dev.skein.server.messaging.publish;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.Replication;
import dev.skein.replication.ShardReplica;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.locate.LeaderDirectory;
import dev.skein.server.peer.locate.PeerChannels;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Proposes at the local replica, or over one link to each other node that all sessions share. Thread-safe. */
public final class NodeProposals implements Proposals, AutoCloseable {

    private static final long INQUIRY_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final int INQUIRY_NODES = 2;
    private static final long WARM_MILLIS = 3_000;

    private final NodeId self;
    private final String region;
    private final Replication replication;
    private final ShardMap shards;
    private final LeaderDirectory leaders;
    private final PeerChannels others;

    /** Connections of its own, so that receipts do not wait behind pages. */
    private final PeerChannels channels;

    private final Loop loop;
    private final TimeSource time;
    private final PublishMetrics metrics;
    private final PublisherCounts counts = new PublisherCounts();

    // One for each other node; the members of the cluster are few.
    private final Map<NodeId, ForwardLink> links = new ConcurrentHashMap<>();
    private final Map<ShardId, Long> inquiries = new ConcurrentHashMap<>();
    private final SparedShards spared;

    private volatile boolean closed;

    public NodeProposals(
            NodeId self,
            String region,
            Replication replication,
            ShardMap shards,
            LeaderDirectory leaders,
            PeerChannels channels,
            Loop loop,
            TimeSource time,
            PublishMetrics metrics) {
        this.self = self;
        this.region = region;
        this.replication = replication;
        this.shards = shards;
        this.leaders = leaders;
        this.others = channels;
        this.channels = channels.separate();
        this.loop = loop;
        this.time = time;
        this.metrics = metrics;
        this.spared = new SparedShards(time);
        warmLater();
    }

    @Override
    public void propose(
            NodeId target, ShardId shard, Sender sender, SectionView section, Consumer<PublishOutcome> whenDone) {
        Error misrouted = shards.misrouted(shard, section);
        if (misrouted != null) {
            whenDone.accept(new PublishOutcome.Refused(misrouted));
            return;
        }
        if (target.equals(self)) {
            proposeHere(shard, section, whenDone);
            return;
        }
        Optional<ManagedChannel> channel = channels.to(target);
        if (channel.isEmpty()) {
            whenDone.accept(
                    refused(Reason.REASON_NO_LEADER, "node: " + target + " (expected: a member of the cluster)"));
            return;
        }
        Optional<PublishOutcome.Refused> refusal = spared.refusal(target, shard);
        if (refusal.isPresent()) {
            whenDone.accept(refusal.get());
            return;
        }
        metrics.forwarded();
        link(target, channel.get()).propose(shard, sender, section, outcome -> {
            spared.heard(target, shard, outcome);
            whenDone.accept(outcome);
        });
    }

    @Override
    public void inquire(ShardId shard) {
        long now = time.nanoTime();
        Long last = inquiries.get(shard);
        if (leaders.hears(shard) || last != null && now - last < INQUIRY_GAP_NANOS) {
            return;
        }
        inquiries.put(shard, now);
        askable(shard)
                .forEach(node -> channels.to(node)
                        .ifPresent(
                                channel -> link(node, channel).inquire(shard, outcome -> heard(shard, node, outcome))));
    }

    /** What the leaders on this node receive, from its own sessions and from other nodes. */
    public PublisherCounts counts() {
        return counts;
    }

    /** Forgets the shards of deleted namespaces. */
    public void forget(Predicate<String> deleted) {
        inquiries.keySet().removeIf(shard -> deleted.test(shard.namespace()));
        spared.forget(deleted);
        leaders.forget(deleted);
        metrics.forget(deleted);
    }

    @Override
    public void close() {
        closed = true;
        links.values().forEach(ForwardLink::close);
        channels.close();
    }

    /** Any node may lead after a failover, so a stream to each is kept. */
    private void warmLater() {
        loop.schedule(WARM_MILLIS, () -> {
            if (!closed) {
                warmLater();
                shards.members().stream().filter(node -> !node.equals(self)).forEach(this::keepWarm);
            }
        });
    }

    private void keepWarm(NodeId node) {
        channels.to(node).ifPresent(channel -> link(node, channel).keepWarm());
        // Reads go to the new leader too.
        others.to(node).ifPresent(channel -> channel.getState(true));
    }

    private void proposeHere(ShardId shard, SectionView section, Consumer<PublishOutcome> whenDone) {
        Optional<ShardReplica> replica = replication.replica(shard);
        if (replica.isEmpty()) {
            whenDone.accept(
                    refused(Reason.REASON_NO_REPLICA, "shard: " + shard + " (expected: one with a replica here)"));
        } else {
            counts.count(replica.get(), region, section.messages());
            replica.get().publish(section, whenDone);
        }
    }

    private ForwardLink link(NodeId target, ManagedChannel channel) {
        return links.compute(
                target,
                (node, link) -> link != null && link.uses(channel)
                        ? link
                        : replaced(link, new ForwardLink(node, region, channel, loop, time, channels.roundTrips())));
    }

    private static ForwardLink replaced(@Nullable ForwardLink old, ForwardLink fresh) {
        if (old != null) {
            old.close();
        }
        return fresh;
    }

    /** A few replicas, a different few each time. */
    private List<NodeId> askable(ShardId shard) {
        List<NodeId> others = shards.replicas(shard).stream()
                .filter(node -> !node.equals(self))
                .toList();
        if (others.size() <= INQUIRY_NODES) {
            return others;
        }
        int from = (int) Math.floorMod(time.nanoTime() / INQUIRY_GAP_NANOS, (long) others.size() - INQUIRY_NODES + 1);
        return others.subList(from, from + INQUIRY_NODES);
    }

    private void heard(ShardId shard, NodeId node, PublishOutcome outcome) {
        if (outcome instanceof PublishOutcome.Accepted) {
            leaders.hinted(shard, node);
        } else if (outcome instanceof PublishOutcome.Refused refused) {
            PeerErrors.leader(refused.error()).ifPresent(leader -> leaders.hinted(shard, leader));
        }
    }

    static PublishOutcome refused(Reason reason, String text) {
        Error error = Errors.of(reason, text);
        return new PublishOutcome.Refused(error);
    }
}
