package dev.skein.server.consumer;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.InspectShardRequest;
import dev.skein.proto.node.v1.InspectShardResponse;
import dev.skein.server.consumer.link.LeaderLinks;
import dev.skein.server.messaging.publish.Refusals;
import dev.skein.server.peer.locate.LeaderDirectory;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Asks a shard's leader about its log or its groups, and retries through an election. Thread-safe; never blocks. */
final class ShardInspector {
    /** Shorter than one attempt of the Java client, which then gets the reason and not a timeout of its own. */
    private static final long TIMEOUT_MILLIS = 3_000;

    private static final long PAUSE_MILLIS = 50;

    private final LeaderDirectory leaders;
    private final LeaderLinks links;
    private final Loop loop;
    private final TimeSource time;

    ShardInspector(LeaderDirectory leaders, LeaderLinks links, Loop loop, TimeSource time) {
        this.leaders = leaders;
        this.links = links;
        this.loop = loop;
        this.time = time;
    }

    /**
     * The last response before the deadline; it may be an error.
     *
     * @param groups those that the response reports, in the same order
     * @param leader empty if no node was asked
     */
    record Report(ShardId shard, List<ConsumerGroup> groups, String leader, InspectShardResponse response) {
        /** Whether the leader runs the present generation of the group at this place. */
        boolean has(int place) {
            return place < response.getGroupsCount()
                    && response.getGroups(place).getGeneration()
                            >= groups.get(place).getGeneration();
        }
    }

    /** Asks for the status of groups, or without groups for the end of the log. Never fails. */
    CompletableFuture<Report> inspect(ShardId shard, List<ConsumerGroup> groups) {
        return inspect(shard, groups, 0);
    }

    /** The same, once the leader has a version of the control state. */
    CompletableFuture<Report> inspect(ShardId shard, List<ConsumerGroup> groups, long controlVersion) {
        return inspect(
                shard,
                groups,
                InspectShardRequest.newBuilder()
                        .setControlVersion(controlVersion)
                        .build());
    }

    /** The same with further fields of the request. */
    CompletableFuture<Report> inspect(ShardId shard, List<ConsumerGroup> groups, InspectShardRequest options) {
        Attempts attempts = new Attempts(shard, groups, options);
        loop.execute(attempts::next);
        return attempts.result;
    }

    static InspectShardRequest request(ShardId shard, List<ConsumerGroup> groups) {
        return InspectShardRequest.newBuilder()
                .setNamespace(shard.namespace())
                .setShard(shard.number())
                .addAllGroups(
                        groups.stream().map(group -> group.getSpec().getName()).toList())
                .build();
    }

    /** Owned by the loop. */
    private final class Attempts {
        private final ShardId shard;
        private final List<ConsumerGroup> groups;
        private final InspectShardRequest request;
        private final long deadlineNanos = time.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        private final CompletableFuture<Report> result = new CompletableFuture<>();
        private Report last;

        Attempts(ShardId shard, List<ConsumerGroup> groups, InspectShardRequest options) {
            this.request = request(shard, groups).toBuilder().mergeFrom(options).build();
            this.shard = shard;
            this.groups = groups;
            this.last = new Report(shard, groups, "", noLeader("shard " + shard + " has no leader"));
        }

        void next() {
            long millisLeft = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - time.nanoTime());
            if (millisLeft < PAUSE_MILLIS) {
                result.complete(last);
                return;
            }
            Optional<NodeId> target = leaders.target(shard);
            if (target.isEmpty()) {
                loop.schedule(PAUSE_MILLIS, this::next);
                return;
            }
            links.inspect(target.get(), request, millisLeft)
                    .whenComplete((response, failure) -> loop.execute(() -> answered(target.get(), response)));
        }

        private void answered(NodeId node, @Nullable InspectShardResponse response) {
            String silence = "node " + node + " did not respond for shard " + shard;
            last = new Report(shard, groups, node.value(), response == null ? noLeader(silence) : response);
            boolean complete = !last.response().hasError();
            for (int place = 0; place < groups.size(); place++) {
                complete &= last.has(place);
            }
            if (complete) {
                result.complete(last);
                return;
            }
            Error error = last.response().getError();
            if (response == null || error.getReason() == Reason.REASON_NOT_LEADER) {
                leaders.refused(shard, node, Refusals.leader(error));
            }
            loop.schedule(PAUSE_MILLIS, this::next);
        }

        private static InspectShardResponse noLeader(String text) {
            return InspectShardResponse.newBuilder()
                    .setError(Errors.of(Reason.REASON_NO_LEADER, text))
                    .build();
        }
    }
}
