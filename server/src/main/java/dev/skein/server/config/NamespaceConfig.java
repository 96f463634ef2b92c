package dev.skein.server.config;

import dev.skein.core.ChannelName;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.EdgeOptions;
import dev.skein.proto.admin.v1.FsyncMode;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.PayloadFormat;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.server.messaging.publish.PublishCheck;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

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
 * @param dedupWindow how long message ids are remembered, in log time
 * @param messageSizeMax bytes of the largest message
 * @param presence whether its channels know who is in them
 * @param edge what clients of the edge may do
 * @param payload what every publisher must send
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
        Duration dedupWindow,
        long messageSizeMax,
        PresenceConfig presence,
        EdgeOptions edge,
        Payload payload) {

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

    private static final Pattern NAME = Pattern.compile("(?!control$)[a-z][a-z0-9_-]{0,63}");
    private static final Duration TEN_YEARS = Duration.ofDays(3_650);

    /** So long a publish may be tried, again and again under its messages' ids. */
    private static final Duration DEDUP_WINDOW_MIN = Duration.ofMillis(PublishCheck.TIMEOUT_MILLIS_MAX);

    static NamespaceConfig read(Section section, List<String> regions) {
        Goal goal = section.word("survivalGoal", Goal.class, regions.size() >= 3 ? Goal.REGION : Goal.ZONE);
        Section retention = section.has("retention") ? section.section("retention") : section;
        boolean kept = retention != section;
        NamespaceConfig namespace = new NamespaceConfig(
                section.text(
                        "name",
                        NAME.asMatchPredicate(),
                        "1 to 64 lower-case letters, digits, '-' or '_', starting with a letter, not control"),
                (int) section.number("shards", ClusterDefaults.SHARDS, 1, Limits.SHARDS_MAX),
                goal,
                homeRegion(section, regions),
                voters(section, goal),
                section.word("fsync", Fsync.class, Fsync.ALWAYS),
                kept ? retention.duration("age", Duration.ZERO, Duration.ZERO, TEN_YEARS) : Duration.ZERO,
                kept ? retention.size("bytes", 0, 0, 1L << 50) : 0,
                kept ? retention.number("messages", 0, 0, Long.MAX_VALUE) : 0,
                kept
                        ? retention.duration("forgetChannelsAfter", Duration.ZERO, Duration.ZERO, TEN_YEARS)
                        : Duration.ZERO,
                section.duration("dedupWindow", ClusterDefaults.DEDUP_WINDOW, DEDUP_WINDOW_MIN, Duration.ofDays(7)),
                section.size("messageSizeMax", ClusterDefaults.MESSAGE_BYTES, 1, Limits.MESSAGE_BYTES_CEILING),
                section.optionalSection("presence").map(PresenceConfig::read).orElse(PresenceConfig.OFF),
                section.optionalSection("edge").map(EdgeRuleWords::read).orElse(EdgeOptions.getDefaultInstance()),
                section.word("payload", Payload.class, Payload.ANY));
        if (kept) {
            retention.refuseUnknownKeys();
        }
        section.refuseUnknownKeys();
        return namespace;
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
                .setVoters(voters)
                .setFsync(fsync == Fsync.ALWAYS ? FsyncMode.FSYNC_MODE_ALWAYS : FsyncMode.FSYNC_MODE_INTERVAL)
                .setRetention(Retention.newBuilder()
                        .setAgeMs(retentionAge.toMillis())
                        .setBytesPerChannel(retentionBytes)
                        .setMessagesPerChannel(retentionMessages)
                        .setForgetChannelsAfterMs(forgetChannelsAfter.toMillis()))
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

    /** The namespace of channels that name none, with nothing but defaults. */
    static NamespaceConfig standard(List<String> regions) {
        return new NamespaceConfig(
                ChannelName.DEFAULT_NAMESPACE,
                ClusterDefaults.SHARDS,
                regions.size() >= 3 ? Goal.REGION : Goal.ZONE,
                regions.get(0),
                0,
                Fsync.ALWAYS,
                Duration.ZERO,
                0,
                0,
                Duration.ZERO,
                ClusterDefaults.DEDUP_WINDOW,
                ClusterDefaults.MESSAGE_BYTES,
                PresenceConfig.OFF,
                EdgeOptions.getDefaultInstance(),
                Payload.ANY);
    }

    private static String homeRegion(Section section, List<String> regions) {
        String first = regions.isEmpty() ? "" : regions.get(0);
        return section.optionalText(
                        "homeRegion",
                        region -> regions.isEmpty() || regions.contains(region),
                        "one of " + String.join(", ", regions))
                .orElse(first);
    }

    private static int voters(Section section, Goal goal) {
        int voters = (int) section.number("voters", 0, 0, 5);
        boolean fits = voters == 0 || voters == 3 || (voters == 5 && goal == Goal.REGION);
        if (!fits) {
            section.problems()
                    .add(section.name("voters"), voters, goal == Goal.REGION ? "3 or 5" : "3 for survival goal ZONE");
        }
        return voters;
    }
}
