package dev.skein.server.admin;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.FsyncMode;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.PayloadFormat;
import dev.skein.proto.admin.v1.Presence;
import dev.skein.proto.admin.v1.Preset;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.replication.control.EdgeRules;
import dev.skein.server.config.NamespaceBounds;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * What can be said of a namespace request without the control group: names, ranges, words. Whether the nodes can meet the goal is
 * the control group's to say.
 */
public final class NamespaceChecks {

    /** Status and gossip call the control group so. */
    private static final String RESERVED = "control";

    /** As a home region it asks for an automatic home, unless a region has this name. */
    private static final String AUTO = "auto";

    private NamespaceChecks() {}

    /** The policy with the home region {@code auto} written as {@code auto_home}, and checked. */
    public static NamespaceSpec accepted(NamespaceSpec wanted, Collection<String> regions) {
        NamespaceSpec spec = isAuto(wanted.getHomeRegion(), regions)
                ? wanted.toBuilder().clearHomeRegion().setAutoHome(true).build()
                : wanted;
        check(spec, regions);
        return spec;
    }

    /** The change with the home region {@code auto} written as {@code auto_home}, and checked. */
    public static AlterNamespaceRequest accepted(AlterNamespaceRequest wanted, Collection<String> regions) {
        AlterNamespaceRequest change = isAuto(wanted.getHomeRegion(), regions)
                ? wanted.toBuilder().clearHomeRegion().setAutoHome(true).build()
                : wanted;
        check(change, regions);
        return change;
    }

    private static boolean isAuto(String home, Collection<String> regions) {
        return home.equals(AUTO) && !regions.contains(AUTO);
    }

    /** @throws IllegalArgumentException naming the first field that is wrong */
    public static void check(NamespaceSpec spec, Collection<String> regions) {
        ChannelName.checkNamespace(spec.getName());
        Checks.check(
                !spec.getName().equals(RESERVED), "name", RESERVED, "another name; the control group has this one");
        NamespaceBounds.SHARDS.check("shards", Integer.toUnsignedLong(spec.getShards()), Limits.SHARDS_DEFAULT);
        known("survival_goal", spec.getSurvivalGoal() != SurvivalGoal.UNRECOGNIZED, spec.getSurvivalGoalValue());
        known("fsync", spec.getFsync() != FsyncMode.UNRECOGNIZED, spec.getFsyncValue());
        known("payload", spec.getPayload() != PayloadFormat.UNRECOGNIZED, spec.getPayloadValue());
        voters(spec);
        residency(spec.getRegionsList(), regions);
        homeRegion(spec.getHomeRegion(), spec.getRegionsCount() > 0 ? spec.getRegionsList() : regions);
        dedupWindow(spec.getDedupWindowMs());
        messageBytes(spec.getMessageBytesMax());
        presence(spec.getPresence());
        String edge = EdgeRules.problem(spec.getEdge());
        if (edge != null) {
            throw new IllegalArgumentException(edge);
        }
    }

    /**
     * What of the edge's options doesn't go together depends on those that stay, which the control group knows.
     *
     * @throws IllegalArgumentException naming the first field that is wrong
     */
    static void check(AlterNamespaceRequest request, Collection<String> regions) {
        ChannelName.checkNamespace(request.getName());
        known("survival_goal", request.getSurvivalGoal() != SurvivalGoal.UNRECOGNIZED, request.getSurvivalGoalValue());
        known("fsync", request.getFsync() != FsyncMode.UNRECOGNIZED, request.getFsyncValue());
        known("payload", request.getPayload() != PayloadFormat.UNRECOGNIZED, request.getPayloadValue());
        known("preset", request.getPreset() != Preset.UNRECOGNIZED, request.getPresetValue());
        residency(request.getResidency().getRegionsList(), regions);
        homeRegion(request.getHomeRegion(), regions);
        dedupWindow(request.getDedupWindowMs());
        messageBytes(request.getMessageBytesMax());
        presence(request.getPresence());
        Checks.check(
                !(request.hasRetention() && request.hasRetentionChange()),
                "retention, retention_change",
                "both",
                "one of them");
        Checks.check(
                !(request.hasPresence() && request.hasPresenceChange()),
                "presence, presence_change",
                "both",
                "one of them");
        request.getRetentionChange()
                .getAllFields()
                .forEach((field, value) -> Checks.check(
                        !(value instanceof Long limit && limit < 0),
                        "retention_change." + field.getName(),
                        value,
                        "0 or more"));
    }

    private static void known(String name, boolean known, int value) {
        Checks.check(known, name, value, "a value of this protocol version");
    }

    private static void voters(NamespaceSpec spec) {
        int voters = spec.getVoters();
        boolean zone = spec.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_ZONE;
        Checks.check(
                NamespaceBounds.allowsVoters(spec.getSurvivalGoal(), voters),
                "voters",
                Integer.toUnsignedString(voters),
                zone ? "3 for survival goal ZONE, or 0" : "3, 5, or 0 for what the goal suggests");
    }

    private static void residency(List<String> wanted, Collection<String> regions) {
        for (String region : wanted) {
            Checks.check(regions.contains(region), "regions", region, "one of " + String.join(", ", regions));
        }
        Checks.check(Set.copyOf(wanted).size() == wanted.size(), "regions", wanted, "each region once");
    }

    private static void homeRegion(String region, Collection<String> regions) {
        Checks.check(
                region.isEmpty() || regions.contains(region),
                "home_region",
                region,
                "one of " + String.join(", ", regions));
    }

    private static void dedupWindow(long millis) {
        NamespaceBounds.DEDUP_WINDOW_MS.check("dedup_window_ms", millis, "the default");
    }

    private static void messageBytes(long bytes) {
        NamespaceBounds.MESSAGE_BYTES.check("message_bytes_max", bytes, Limits.MESSAGE_BYTES_DEFAULT);
    }

    private static void presence(Presence presence) {
        NamespaceBounds.LEASE_MS.check("presence.lease_ms", presence.getLeaseMs(), Limits.PRESENCE_LEASE_MS_DEFAULT);
        NamespaceBounds.MEMBERS.check(
                "presence.members_max", Integer.toUnsignedLong(presence.getMembersMax()), Limits.MEMBERS_DEFAULT);
    }
}
