package dev.skein.replication.control;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.FsyncMode;
import dev.skein.proto.admin.v1.NamespaceQuota;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.PayloadFormat;
import dev.skein.proto.admin.v1.Presence;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.replication.v1.NodeRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Defaults and bounds of a namespace's policy. */
public final class NamespaceRules {

    static final long DEDUP_WINDOW_MS_DEFAULT = 600_000;
    // A week: the window's index grows with it.
    static final long DEDUP_WINDOW_MS_MAX = 7L * 24 * 3600 * 1000;

    private NamespaceRules() {}

    /** Fills what was left unset. */
    static NamespaceSpec complete(NamespaceSpec wanted, List<String> regions) {
        NamespaceSpec.Builder spec = wanted.toBuilder();
        if (spec.getShards() == 0) {
            spec.setShards(Limits.SHARDS_DEFAULT);
        }
        if (spec.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_UNSPECIFIED) {
            spec.setSurvivalGoal(
                    regions.size() >= 3 ? SurvivalGoal.SURVIVAL_GOAL_REGION : SurvivalGoal.SURVIVAL_GOAL_ZONE);
        }
        if (spec.getHomeRegion().isEmpty() && !regions.isEmpty()) {
            spec.setHomeRegion(regions.get(0));
        }
        if (spec.getFsync() == FsyncMode.FSYNC_MODE_UNSPECIFIED) {
            spec.setFsync(FsyncMode.FSYNC_MODE_ALWAYS);
        }
        if (spec.getDedupWindowMs() == 0) {
            spec.setDedupWindowMs(DEDUP_WINDOW_MS_DEFAULT);
        }
        if (spec.getMessageBytesMax() == 0) {
            spec.setMessageBytesMax(Limits.MESSAGE_BYTES_DEFAULT);
        }
        return spec.build();
    }

    /** The policy after a change. Values that this version doesn't know stay what they are, for {@link #problem} to name them. */
    static NamespaceSpec alter(NamespaceSpec present, AlterNamespaceRequest change, int level) {
        NamespaceSpec.Builder spec = present.toBuilder();
        if (level >= FeatureLevel.SAFE_DEFAULTS) {
            PresetRules.adopt(change.getPreset(), spec);
        }
        if (change.hasSurvivalGoal()) {
            spec.setSurvivalGoalValue(change.getSurvivalGoalValue());
        }
        if (change.hasHomeRegion()) {
            spec.setHomeRegion(change.getHomeRegion());
        }
        if (change.hasFsync()) {
            spec.setFsyncValue(change.getFsyncValue());
        }
        if (change.hasRetention()) {
            spec.setRetention(change.getRetention());
        }
        if (change.hasDedupWindowMs()) {
            spec.setDedupWindowMs(change.getDedupWindowMs());
        }
        if (change.hasMessageBytesMax()) {
            spec.setMessageBytesMax(change.getMessageBytesMax());
        }
        if (change.hasPresence()) {
            spec.setPresence(change.getPresence());
        }
        if (level >= FeatureLevel.COMBINED && change.hasRetentionChange()) {
            merge(change.getRetentionChange(), spec.getRetentionBuilder());
        }
        if (level >= FeatureLevel.COMBINED && change.hasPresenceChange()) {
            merge(change.getPresenceChange(), spec.getPresenceBuilder());
        }
        if (level >= FeatureLevel.COMBINED && change.getEnableChanges()) {
            spec.setChanges(true);
        }
        if (level >= FeatureLevel.CROWDS && change.hasRooms()) {
            spec.setRooms(RoomRules.alter(spec.getRooms(), change.getRooms()));
        }
        if (level >= FeatureLevel.SAFE_DEFAULTS && change.hasQuota()) {
            spec.getQuotaBuilder().mergeFrom(change.getQuota());
        }
        if (change.hasEdge()) {
            spec.getEdgeBuilder().mergeFrom(change.getEdge());
        }
        // A node of an earlier release forwards this field without knowing it, and ignores it when it applies.
        if (level >= FeatureLevel.PAYLOAD_FORMAT && change.getPayload() != PayloadFormat.PAYLOAD_FORMAT_UNSPECIFIED) {
            spec.setPayloadValue(change.getPayloadValue());
        }
        if (level >= FeatureLevel.ELASTIC && change.hasResidency()) {
            spec.clearRegions().addAllRegions(change.getResidency().getRegionsList());
        }
        if (level >= FeatureLevel.ELASTIC && (change.hasAutoHome() || change.hasHomeRegion())) {
            spec.setAutoHome(change.getAutoHome());
        }
        return spec.build();
    }

    /** Copies each field that is set to the field with the same number. */
    private static void merge(Message change, Message.Builder settings) {
        Descriptor type = settings.getDescriptorForType();
        change.getAllFields()
                .forEach((field, value) -> settings.setField(type.findFieldByNumber(field.getNumber()), value));
    }

    /** Whether a namespace may be stored in a region. */
    public static boolean permits(NamespaceSpec spec, String region) {
        return spec.getRegionsCount() == 0 || spec.getRegionsList().contains(region);
    }

    /** The nodes that may store a namespace. */
    static List<NodeRecord> permitted(NamespaceSpec spec, List<NodeRecord> nodes) {
        return nodes.stream().filter(node -> permits(spec, node.getRegion())).toList();
    }

    /** Whether apply would accept the name and the policy. */
    static boolean isValid(NamespaceSpec spec) {
        try {
            ChannelName.checkNamespace(spec.getName());
            return problem(spec) == null;
        } catch (IllegalArgumentException badName) {
            return false;
        }
    }

    /** What is wrong with a policy, or null. */
    static @Nullable String problem(NamespaceSpec spec) {
        if (spec.getShards() < 1 || spec.getShards() > Limits.SHARDS_MAX) {
            return Checks.text("shards", spec.getShards(), "1 to " + Limits.SHARDS_MAX);
        }
        if (spec.getSurvivalGoal() == SurvivalGoal.UNRECOGNIZED
                || spec.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_UNSPECIFIED) {
            return Checks.text("survivalGoal", spec.getSurvivalGoalValue(), "ZONE or REGION");
        }
        if (spec.getVoters() != 0 && spec.getVoters() != 3 && spec.getVoters() != 5) {
            return Checks.text("voters", spec.getVoters(), "3 or 5");
        }
        if (spec.getVoters() == 5 && spec.getSurvivalGoal() == SurvivalGoal.SURVIVAL_GOAL_ZONE) {
            return Checks.text("voters", 5, "3 with the survival goal ZONE");
        }
        if (spec.getFsync() != FsyncMode.FSYNC_MODE_ALWAYS && spec.getFsync() != FsyncMode.FSYNC_MODE_INTERVAL) {
            return Checks.text("fsync", spec.getFsyncValue(), "ALWAYS or INTERVAL");
        }
        if (spec.getDedupWindowMs() < 1 || spec.getDedupWindowMs() > DEDUP_WINDOW_MS_MAX) {
            return Checks.text("dedupWindow", spec.getDedupWindowMs() + "ms", "1ms to 7d");
        }
        if (spec.getMessageBytesMax() < 1 || spec.getMessageBytesMax() > Limits.MESSAGE_BYTES_CEILING) {
            return Checks.text("messageSizeMax", spec.getMessageBytesMax(), "1 to " + Limits.MESSAGE_BYTES_CEILING);
        }
        if (spec.getChanges() && spec.getRetention().getLatestPerKey()) {
            return Checks.text("latestPerKey", true, "false in a namespace with changes");
        }
        NamespaceQuota quota = spec.getQuota();
        if (quota.getStoredBytes() < 0 || quota.getWritesPerSecond() < 0 || quota.getConnections() < 0) {
            return Checks.text("quota", "too large", "at most 2^63 - 1 bytes, and 2^31 - 1 of the others");
        }
        String rooms = RoomRules.problem(spec.getName(), spec.getRooms());
        rooms = rooms == null ? RoomRules.conflict(spec) : rooms;
        if (rooms != null) {
            return rooms;
        }
        String presence = problem(spec.getPresence());
        return presence == null ? EdgeRules.problem(spec.getEdge()) : presence;
    }

    private static @Nullable String problem(Presence presence) {
        long lease = presence.getLeaseMs();
        if (lease != 0 && (lease < Limits.PRESENCE_LEASE_MS_MIN || lease > Limits.PRESENCE_LEASE_MS_MAX)) {
            return Checks.text(
                    "presenceLease",
                    lease + "ms",
                    Limits.PRESENCE_LEASE_MS_MIN + "ms to " + Limits.PRESENCE_LEASE_MS_MAX + "ms");
        }
        int members = presence.getMembersMax();
        if (members < 0 || members > Limits.MEMBERS_CEILING) {
            return Checks.text("membersMax", Integer.toUnsignedString(members), "1 to " + Limits.MEMBERS_CEILING);
        }
        return null;
    }
}
