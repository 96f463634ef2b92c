package dev.skein.server.admin;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.ChannelSummary;
import dev.skein.proto.admin.v1.DeleteNamespaceResponse;
import dev.skein.proto.admin.v1.ListChannelsRequest;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.Placement;
import dev.skein.server.peer.locate.PeerChannels;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Counts what a namespace retains, for the preview of its deletion. Blocks for a few seconds at most. Thread-safe. */
public final class NamespaceSize {

    /** Below the time that a client allows one attempt. */
    private static final Duration PATIENCE = Duration.ofMillis(2_500);

    private static final Duration PAGE_PATIENCE = Duration.ofSeconds(1);

    private final String region;
    private final Replication replication;
    private final PeerChannels peers;

    /** @param region this node's, whose replicas are asked first */
    public NamespaceSize(String region, Replication replication, PeerChannels peers) {
        this.region = region;
        this.replication = replication;
        this.peers = peers;
    }

    DeleteNamespaceResponse of(Namespace namespace) {
        DeleteNamespaceResponse.Builder size =
                DeleteNamespaceResponse.newBuilder().setNamespace(namespace);
        Deadline deadline = Deadline.after(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        Set<String> failed = new HashSet<>();
        for (ShardPlacement placement : namespace.getPlacementsList()) {
            ShardId shard = new ShardId(namespace.getSpec().getName(), placement.getShard());
            if (!count(after -> page(shard, placement, after, deadline, failed), deadline, size)) {
                size.setShardsNotCounted(size.getShardsNotCounted() + 1);
            }
        }
        return size.build();
    }

    /** Returns whether the shard was counted to its end. */
    private static boolean count(
            Function<String, Optional<List<ChannelSummary>>> pages,
            Deadline deadline,
            DeleteNamespaceResponse.Builder size) {
        String after = "";
        while (!deadline.isExpired()) {
            Optional<List<ChannelSummary>> page = pages.apply(after);
            for (ChannelSummary channel : page.orElse(List.of())) {
                long messages = Math.max(0, channel.getLastSerial() - channel.getFirstSerial() + 1);
                size.setChannels(size.getChannels() + Long.signum(messages)).setMessages(size.getMessages() + messages);
                after = channel.getChannel();
            }
            if (page.isEmpty() || page.get().size() < AdminService.CHANNELS_OF_A_PAGE) {
                return page.isPresent();
            }
        }
        return false;
    }

    /** @param failed nodes that are not asked again */
    private Optional<List<ChannelSummary>> page(
            ShardId shard, ShardPlacement placement, String after, Deadline deadline, Set<String> failed) {
        ListChannelsRequest request = ListChannelsRequest.newBuilder()
                .setNamespace(shard.namespace())
                .setShard(shard.number())
                .setAfter(after)
                .build();
        Optional<List<ChannelSummary>> page = local(shard, request);
        for (Iterator<String> nodes = holders(placement).iterator(); page.isEmpty() && nodes.hasNext(); ) {
            String node = nodes.next();
            if (!failed.contains(node)) {
                page = remote(node, request, deadline);
                if (page.isEmpty()) {
                    failed.add(node);
                }
            }
        }
        return page;
    }

    private Optional<List<ChannelSummary>> local(ShardId shard, ListChannelsRequest request) {
        try {
            return replication.replica(shard).map(replica -> AdminService.channels(replica, request)
                    .getChannelsList());
        } catch (ReplicationException unusable) {
            return Optional.empty();
        }
    }

    private Optional<List<ChannelSummary>> remote(String node, ListChannelsRequest request, Deadline deadline) {
        Deadline limit = deadline.minimum(Deadline.after(PAGE_PATIENCE.toMillis(), TimeUnit.MILLISECONDS));
        try {
            return peers.to(new NodeId(node)).map(channel -> AdminGrpc.newBlockingStub(channel)
                    .withDeadline(limit)
                    .listChannels(request)
                    .getChannelsList());
        } catch (StatusRuntimeException unusable) {
            return Optional.empty();
        }
    }

    private List<String> holders(ShardPlacement placement) {
        return replication.control().getNodesList().stream()
                .filter(node -> Placement.isOn(placement, node.getNode()))
                .sorted(Comparator.comparing(node -> !node.getRegion().equals(region)))
                .map(NodeRecord::getNode)
                .toList();
    }
}
