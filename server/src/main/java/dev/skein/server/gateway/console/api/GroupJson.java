package dev.skein.server.gateway.console.api;

import dev.skein.proto.admin.v1.GroupDescription;
import dev.skein.proto.admin.v1.GroupLag;
import dev.skein.proto.admin.v1.GroupSpec;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes consumer groups for the group page. It names each field, so that a webhook's secret cannot reach a page. */
final class GroupJson {

    private GroupJson() {}

    static ObjectNode list(List<GroupDescription> descriptions) {
        ObjectNode json = MessageJson.object();
        ArrayNode groups = json.putArray("groups");
        descriptions.forEach(group -> groups.add(summary(group)));
        return json;
    }

    static ObjectNode details(GroupDescription description) {
        GroupSpec spec = description.getGroup().getSpec();
        ObjectNode json = summary(description)
                .put("leaseMs", spec.getLeaseMs())
                .put("attemptsMax", spec.getAttemptsMax())
                .put("backoffMinMs", spec.getBackoffMinMs())
                .put("backoffMaxMs", spec.getBackoffMaxMs())
                .put("url", spec.getWebhook().getUrl())
                .put("createdMs", description.getGroup().getCreatedMs());
        ArrayNode workers = json.putArray("workers");
        description
                .getWorkersList()
                .forEach(worker -> workers.addObject()
                        .put("name", worker.getName())
                        .put("node", worker.getNode())
                        .put("inFlight", worker.getInFlight()));
        ArrayNode failing = json.putArray("failing");
        description
                .getFailingList()
                .forEach(message -> failing.addObject()
                        .put("channel", message.getChannel())
                        .put("serial", message.getSerial())
                        .put("attempts", message.getAttempts())
                        .put("retryMs", message.getRetryMs())
                        .put("failedMs", message.getFailedMs())
                        .put("reason", message.getReason())
                        .put("problem", message.getProblem()));
        ArrayNode shards = json.putArray("shards");
        description
                .getShardsList()
                .forEach(shard -> shards.add(lag(shard.getLag())
                        .put("shard", shard.getShard())
                        .put("leader", shard.getLeader())
                        .put("problem", shard.getProblem())));
        return json;
    }

    private static ObjectNode summary(GroupDescription description) {
        GroupSpec spec = description.getGroup().getSpec();
        return lag(description.getTotal())
                .put("name", spec.getName())
                .put("channels", spec.getChannels())
                .put("ordered", !spec.getUnordered())
                .put("webhook", spec.hasWebhook())
                .put("deadLetterChannel", spec.getDeadLetterChannel())
                .put("paused", description.getGroup().getPaused())
                .put("workerCount", description.getWorkerCount())
                .put("shardsUnavailable", description.getShardsUnavailable());
    }

    private static ObjectNode lag(GroupLag lag) {
        return MessageJson.object()
                .put("lagMessages", lag.getMessages())
                .put("lagMs", lag.getLagMs())
                .put("estimated", lag.getEstimated())
                .put("inFlight", lag.getInFlight())
                .put("retrying", lag.getRetrying())
                .put("deadLetters", lag.getDeadLetters())
                .put("lost", lag.getLost());
    }
}
