package dev.skein.server.config;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.MessageOrBuilder;
import dev.skein.proto.admin.v1.EdgeOptions;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Presence;
import dev.skein.proto.admin.v1.Retention;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Hash of a cluster's meaning. The canonical form is one line a fact, defaults filled in, durations in milliseconds, sizes in
 * bytes; nodes and namespaces are sorted by name, because their order means nothing, regions are not, because theirs does.
 *
 * <p>The form of the first release is frozen, with the defaults in {@link Options}. A later option adds a line only when
 * the file sets it to something other than its default, so that an unchanged file keeps its hash.
 */
final class ClusterHash {

    /** The edge options of the first release, which are all written as soon as one is set. */
    private static final Set<String> FIRST_EDGE_KEYS = Set.of(
            "subscribe",
            "publish",
            "presence",
            "history",
            "positioning",
            "recovery",
            "differences",
            "payload",
            "userLimited");

    private ClusterHash() {}

    static String of(String canonical) {
        byte[] text = canonical.getBytes(StandardCharsets.UTF_8);
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }

    static String canonical(
            String name, List<String> regions, Timing timing, List<NodeEntry> nodes, List<NamespaceSpec> namespaces) {
        StringBuilder out = new StringBuilder("skein cluster 1\n");
        line(out, "name", name);
        regions.forEach(region -> line(out, "region", region));
        timing(out, timing);
        nodes.stream().sorted(Comparator.comparing(NodeEntry::id)).forEach(node -> node(out, node));
        namespaces.stream()
                .sorted(Comparator.comparing(NamespaceSpec::getName))
                .forEach(namespace -> namespace(out, namespace));
        return out.toString();
    }

    private static void timing(StringBuilder out, Timing timing) {
        line(
                out,
                "timing",
                timing.zone().timeout().toMillis(),
                timing.zone().spread().toMillis(),
                timing.region().timeout().toMillis(),
                timing.region().spread().toMillis(),
                timing.heartbeatDivisor());
    }

    private static void node(StringBuilder out, NodeEntry node) {
        line(out, "node", node.id(), node.region(), node.zone(), node.peer(), node.client());
    }

    private static void namespace(StringBuilder out, NamespaceSpec namespace) {
        Retention retention = namespace.getRetention();
        line(
                out,
                "namespace",
                namespace.getName(),
                namespace.getShards(),
                word(namespace.getSurvivalGoal().getValueDescriptor()),
                namespace.getHomeRegion(),
                namespace.getVoters(),
                word(namespace.getFsync().getValueDescriptor()),
                retention.getAgeMs(),
                retention.getBytesPerChannel(),
                retention.getMessagesPerChannel(),
                namespace.getDedupWindowMs(),
                namespace.getMessageBytesMax());
        // Only where they say something: a cluster that was there before they could be said keeps its hash.
        if (retention.getForgetChannelsAfterMs() != 0) {
            line(out, "forgetChannelsAfter", retention.getForgetChannelsAfterMs());
        }
        laterFields(out, retention, Retention.LATEST_PER_KEY_FIELD_NUMBER);
        laterFields(out, namespace.toBuilder().clearRegions().clearRooms(), NamespaceSpec.PAYLOAD_FIELD_NUMBER);
        laterFields(out, namespace.getRooms(), 1);
        namespace.getRegionsList().forEach(region -> line(out, "residency", region));
        if (namespace.hasPresence()) {
            Presence presence = namespace.getPresence();
            String asked = presence.getJoinLeave() ? "ASKED" : "NONE";
            line(
                    out,
                    "presence",
                    presence.getEnabled(),
                    presence.getLeaseMs(),
                    presence.getMembersMax(),
                    presence.getForceJoinLeave() ? "ALL" : asked);
        }
        if (!namespace.getEdge().equals(EdgeOptions.getDefaultInstance())) {
            Map<String, Object> defaults = EdgeRuleWords.print(EdgeOptions.getDefaultInstance());
            EdgeRuleWords.print(namespace.getEdge()).forEach((key, value) -> {
                if (FIRST_EDGE_KEYS.contains(key) || !value.equals(defaults.get(key))) {
                    line(out, "edge", key, value);
                }
            });
        }
    }

    /** One line for each field from this number on that is set, in the order of their numbers. */
    private static void laterFields(StringBuilder out, MessageOrBuilder settings, int firstNumber) {
        settings.getAllFields().forEach((field, value) -> {
            if (field.getNumber() >= firstNumber) {
                line(out, field.getJsonName(), value instanceof EnumValueDescriptor constant ? word(constant) : value);
            }
        });
    }

    private static String word(EnumValueDescriptor constant) {
        int prefix = constant.getType().getValues().get(0).getName().length() - "UNSPECIFIED".length();
        return constant.getName().substring(prefix);
    }

    /** No value can hold a space, so that the line is unambiguous. */
    private static void line(StringBuilder out, String what, Object... values) {
        out.append(what);
        for (Object value : values) {
            out.append(' ').append(value);
        }
        out.append('\n');
    }
}
