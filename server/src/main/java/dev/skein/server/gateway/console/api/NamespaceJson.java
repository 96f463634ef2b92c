package dev.skein.server.gateway.console.api;

import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import java.util.Locale;
import tools.jackson.databind.node.ObjectNode;

/** A namespace's settings. */
final class NamespaceJson {

    private NamespaceJson() {}

    static ObjectNode settings(Namespace namespace) {
        NamespaceSpec spec = namespace.getSpec();
        ObjectNode json = MessageJson.object()
                .put("name", spec.getName())
                .put("shards", spec.getShards())
                .put(
                        "voters",
                        namespace.getPlacementsList().stream()
                                .mapToInt(ShardPlacement::getVotersCount)
                                .max()
                                .orElse(0))
                .put("survivalGoal", word(spec.getSurvivalGoal(), "SURVIVAL_GOAL_"))
                .put("homeRegion", spec.getAutoHome() ? "auto" : spec.getHomeRegion())
                .put("fsync", word(spec.getFsync(), "FSYNC_MODE_"))
                .put("payload", word(spec.getPayload(), "PAYLOAD_FORMAT_"))
                .put("dedupWindowMs", spec.getDedupWindowMs())
                .put("messageBytesMax", spec.getMessageBytesMax())
                .put("presence", spec.getPresence().getEnabled())
                .put("changes", spec.getChanges())
                .put("restoring", namespace.getRestoring())
                .put("backupMs", namespace.getBackupMs());
        spec.getRegionsList().forEach(json.putArray("regions")::add);
        json.putObject("quota")
                .put("storedBytes", spec.getQuota().getStoredBytes())
                .put("writesPerSecond", spec.getQuota().getWritesPerSecond())
                .put("connections", spec.getQuota().getConnections());
        var retention = spec.getRetention();
        json.putObject("retention")
                .put("ageMs", retention.getAgeMs())
                .put("messages", retention.getMessagesPerChannel())
                .put("bytes", retention.getBytesPerChannel())
                .put("forgetAfterMs", retention.getForgetChannelsAfterMs())
                .put("latestPerKey", retention.getLatestPerKey());
        ObjectNode rooms = json.putObject("rooms");
        spec.getRooms().toBuilder()
                .clearSlowModeMsByChannel()
                .getAllFields()
                .forEach((field, value) -> rooms.putPOJO(field.getJsonName(), value));
        spec.getRooms().getSlowModeMsByChannelMap().forEach(rooms.putObject("slowModeMsByChannel")::put);
        ObjectNode edge = json.putObject("edge");
        spec.getEdge()
                .getAllFields()
                .forEach((field, value) -> edge.put(field.getJsonName(), word(value, "EDGE_[A-Z]+_")));
        return json;
    }

    private static String word(Object value, String prefix) {
        return value.toString().replaceFirst(prefix, "").toLowerCase(Locale.ROOT);
    }
}
