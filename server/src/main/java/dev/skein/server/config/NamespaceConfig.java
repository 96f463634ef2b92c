package dev.skein.server.config;

import dev.skein.proto.admin.v1.EdgeOptions;
import dev.skein.proto.admin.v1.FsyncMode;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.PayloadFormat;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.admin.v1.SurvivalGoal;
import java.time.Duration;
import java.util.List;

/**
 * A namespace that is created when the cluster first starts. Later changes are made at run time; the file is not asked again.
 *
 * @param name lower-case letters, digits, '-' and '_', starting with a letter
 * @param shards fixed for ever
 * @param survivalGoal what its messages must outlive
 * @param homeRegion where its leaders prefer to be
 * @param voters 3, 5, or 0 for what the goal suggests
 * @param fsync when an acknowledged message is on disk
 * @param retentionAge 0 means for ever
 * @param retentionBytes per channel, 0 means unlimited
 * @param retentionMessages per channel, 0 means unlimited
 * @param forgetChannelsAfter how long after its last message an empty channel is forgotten, 0 means never
 * @param latestPerKey whether only the latest message of each key and channel is kept
 * @param dedupWindow how long message ids are remembered, in log time
 * @param messageSizeMax bytes of the largest message
 * @param presence whether its channels know who is in them
 * @param edge what clients of the edge may do
 * @param payload what every publisher must send
 * @param autoHome whether each shard's leader follows its publishers
 * @param regions the only regions that may store it; empty: all
 */
public record NamespaceConfig(
        String name,
        int shards,
        Goal survivalGoal,
        String homeRegion,
        int voters,
        Fsync fsync,
        Duration retentionAge,
        long retentionBytes,
        long retentionMessages,
        Duration forgetChannelsAfter,
        boolean latestPerKey,
        Duration dedupWindow,
        long messageSizeMax,
        PresenceConfig presence,
        EdgeOptions edge,
        Payload payload,
        boolean autoHome,
        List<String> regions) {

    private static final String AUTO = "auto";

    /** What every publisher must send. */
    public enum Payload {
        ANY,
        JSON,
        JSON_OBJECT
    }

    /** What a namespace's messages must outlive. */
    public enum Goal {
        ZONE,
        REGION
    }

    /** When an acknowledged message is on disk. */
    public enum Fsync {
        ALWAYS,
        INTERVAL
    }

    static NamespaceConfig read(Section section, List<String> clusterRegions) {
        List<String> residency = residency(section, clusterRegions);
        List<String> regions = residency.isEmpty() ? clusterRegions : residency;
        Goal goal = section.get(Options.SURVIVAL_GOAL, regions.size() >= 3 ? Goal.REGION : Goal.ZONE);
        Section retention = section.section(Options.RETENTION);
        String home = homeRegion(section, regions);
        // A region that is really called "auto" keeps its meaning.
        boolean auto = home.equals(AUTO) && !regions.contains(AUTO);
        boolean autoHome = section.get(Options.AUTO_HOME, auto);
        if (auto && !autoHome) {
            section.refuse(Options.AUTO_HOME, false, "true or missing, because homeRegion is auto");
        }
        return new NamespaceConfig(
                section.get(Options.NAMESPACE),
                section.integer(Options.SHARDS),
                goal,
                auto ? regions.stream().findFirst().orElse("") : home,
                voters(section, goal),
                section.get(Options.FSYNC),
                retention.get(Options.AGE),
                retention.get(Options.BYTES),
                retention.get(Options.MESSAGES),
                retention.get(Options.FORGET_CHANNELS),
                retention.get(Options.LATEST_PER_KEY),
                section.get(Options.DEDUP_WINDOW),
                section.get(Options.MESSAGE_SIZE),
                PresenceConfig.read(section),
                EdgeRuleWords.read(section.section(Options.EDGE_RULES)),
                section.get(Options.PAYLOAD),
                autoHome,
                residency);
    }

    /** The same as the control group's command wants it. */
    public NamespaceSpec toSpec() {
        NamespaceSpec.Builder spec = NamespaceSpec.newBuilder()
                .setName(name)
                .setShards(shards)
                .setSurvivalGoal(
                        survivalGoal == Goal.REGION
                                ? SurvivalGoal.SURVIVAL_GOAL_REGION
                                : SurvivalGoal.SURVIVAL_GOAL_ZONE)
                .setHomeRegion(homeRegion)
                .setAutoHome(autoHome)
                .addAllRegions(regions)
                .setVoters(voters)
                .setFsync(fsync == Fsync.ALWAYS ? FsyncMode.FSYNC_MODE_ALWAYS : FsyncMode.FSYNC_MODE_INTERVAL)
                .setRetention(Retention.newBuilder()
                        .setAgeMs(retentionAge.toMillis())
                        .setBytesPerChannel(retentionBytes)
                        .setMessagesPerChannel(retentionMessages)
                        .setForgetChannelsAfterMs(forgetChannelsAfter.toMillis())
                        .setLatestPerKey(latestPerKey))
                .setDedupWindowMs(dedupWindow.toMillis())
                .setMessageBytesMax(messageSizeMax)
                .setEdge(edge);
        if (payload != Payload.ANY) {
            spec.setPayload(PayloadFormat.valueOf("PAYLOAD_FORMAT_" + payload));
        }
        return presence.equals(PresenceConfig.OFF)
                ? spec.build()
                : spec.setPresence(presence.toProto()).build();
    }

    private static List<String> residency(Section section, List<String> regions) {
        if (!section.has(Options.RESIDENCY)) {
            return List.of();
        }
        String expected = "one of " + String.join(", ", regions);
        return section.texts(Options.RESIDENCY.restricted(regions::contains, expected)).stream()
                .distinct()
                .toList();
    }

    private static String homeRegion(Section section, List<String> regions) {
        Option<String> option = Options.HOME_REGION.restricted(
                region -> regions.isEmpty() || regions.contains(region) || region.equals(AUTO),
                "one of " + String.join(", ", regions));
        return section.get(option, regions.isEmpty() ? "" : regions.get(0));
    }

    private static int voters(Section section, Goal goal) {
        int voters = section.integer(Options.VOTERS);
        boolean fits = voters == 0 || voters == 3 || (voters == 5 && goal == Goal.REGION);
        if (!fits) {
            section.refuse(Options.VOTERS, voters, goal == Goal.REGION ? "3 or 5" : "3 for survival goal ZONE");
        }
        return voters;
    }
}
