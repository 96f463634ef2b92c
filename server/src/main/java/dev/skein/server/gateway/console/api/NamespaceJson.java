package dev.skein.server.gateway.console.api;

import dev.skein.proto.admin.v1.ChannelSummary;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** A namespace's settings, and the size of its channels. */
final class NamespaceJson {
    /** Channels that one request adds up. The page asks again for the rest. */
    static final int SIZE_CHANNELS = 1_000;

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

    /** @param page empty if no replica has responded */
    static ObjectNode size(Optional<List<ChannelSummary>> page) {
        List<ChannelSummary> channels = page.orElse(List.of());
        return MessageJson.object()
                .put("available", page.isPresent())
                .put("channels", channels.size())
                .put(
                        "messages",
                        channels.stream()
                                .mapToLong(channel -> channel.getLastSerial() - channel.getFirstSerial() + 1)
                                .sum())
                .put(
                        "bytes",
                        channels.stream().mapToLong(ChannelSummary::getBytes).sum())
                .put(
                        "next",
                        channels.size() < SIZE_CHANNELS
                                ? null
                                : channels.getLast().getChannel());
    }

    private static String word(Object value, String prefix) {
        return value.toString().replaceFirst(prefix, "").toLowerCase(Locale.ROOT);
    }
}
