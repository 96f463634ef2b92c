package dev.skein.server.consumer;

import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.FailingMessage;
import dev.skein.proto.admin.v1.GroupDescription;
import dev.skein.proto.admin.v1.GroupLag;
import dev.skein.proto.admin.v1.GroupShard;
import dev.skein.proto.admin.v1.GroupWorker;
import dev.skein.proto.node.v1.ShardGroupStatus;
import dev.skein.replication.consumer.GroupStatus;
import dev.skein.replication.control.GroupRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Adds up what the shards report about one group. Used by one thread. */
final class GroupSummary {
    /** Workers in a description. Reached: the others are only counted. */
    static final int WORKERS_LISTED_MAX = 1_000;

    private final GroupDescription.Builder description = GroupDescription.newBuilder();
    private final GroupLag.Builder total = GroupLag.newBuilder();
    private final List<FailingMessage> failing = new ArrayList<>();
    private final Map<String, Long> inFlightByWorker = new HashMap<>();

    private GroupSummary() {}

    /** The name that a worker attaches with: its node and a number make it unique. */
    static String attachmentName(NodeId node, long number, String worker) {
        return node + "/" + number + "/" + worker;
    }

    /** Describes groups, in the order given, from the reports of their shards. */
    static List<GroupDescription> of(List<ConsumerGroup> groups, List<ShardInspector.Report> reports) {
        Map<Long, GroupSummary> byId = new HashMap<>();
        groups.forEach(group -> byId.put(group.getId(), new GroupSummary()));
        for (ShardInspector.Report report : reports) {
            for (int place = 0; place < report.groups().size(); place++) {
                byId.computeIfAbsent(report.groups().get(place).getId(), id -> new GroupSummary())
                        .add(report, place);
            }
        }
        return groups.stream()
                .map(group ->
                        byId.getOrDefault(group.getId(), new GroupSummary()).describe(group))
                .toList();
    }

    private void add(ShardInspector.Report report, int place) {
        GroupShard.Builder shard =
                description.addShardsBuilder().setShard(report.shard().number());
        if (!report.has(place)) {
            description.setShardsUnavailable(description.getShardsUnavailable() + 1);
            total.setEstimated(true);
            shard.setProblem(
                    report.response().hasError()
                            ? report.response().getError().getText()
                            : "node " + report.leader() + " has not started the group yet");
            return;
        }
        ShardGroupStatus status = report.response().getGroups(place);
        GroupLag lag = status.getLag();
        shard.setLeader(report.leader()).setLag(lag);
        total.setMessages(total.getMessages() + lag.getMessages())
                .setLagMs(Math.max(total.getLagMs(), lag.getLagMs()))
                .setInFlight(total.getInFlight() + lag.getInFlight())
                .setRetrying(total.getRetrying() + lag.getRetrying())
                .setDeadLetters(total.getDeadLetters() + lag.getDeadLetters())
                .setLost(total.getLost() + lag.getLost())
                .setEstimated(total.getEstimated() || lag.getEstimated());
        failing.addAll(status.getFailingList());
        status.getWorkersList()
                .forEach(worker -> inFlightByWorker.merge(worker.getName(), worker.getInFlight(), Long::sum));
    }

    private GroupDescription describe(ConsumerGroup group) {
        inFlightByWorker.entrySet().stream()
                .map(entry -> worker(entry.getKey(), entry.getValue()))
                .sorted(Comparator.comparing(GroupWorker::getName).thenComparing(GroupWorker::getNode))
                .limit(WORKERS_LISTED_MAX)
                .forEach(description::addWorkers);
        failing.stream()
                .sorted(GroupStatus.FAILING_ORDER)
                .limit(GroupStatus.FAILING_LISTED_MAX)
                .forEach(description::addFailing);
        return description
                .setGroup(GroupRules.redacted(group))
                .setTotal(total)
                .setWorkerCount(inFlightByWorker.size())
                .build();
    }

    private static GroupWorker worker(String attachmentName, long inFlight) {
        String[] parts = attachmentName.split("/", 3);
        return GroupWorker.newBuilder()
                .setNode(parts[0])
                .setName(parts[parts.length - 1])
                .setInFlight(inFlight)
                .build();
    }
}
