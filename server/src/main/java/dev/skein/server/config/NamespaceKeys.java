package dev.skein.server.config;

import static dev.skein.proto.admin.v1.SurvivalGoal.SURVIVAL_GOAL_REGION;
import static dev.skein.proto.admin.v1.SurvivalGoal.SURVIVAL_GOAL_ZONE;
import static dev.skein.server.config.NamespaceBounds.DEDUP_WINDOW_MS;
import static dev.skein.server.config.NamespaceBounds.LEASE_MS;
import static dev.skein.server.config.NamespaceBounds.MEMBERS;
import static dev.skein.server.config.NamespaceBounds.MESSAGE_BYTES;
import static dev.skein.server.config.NamespaceBounds.SHARDS;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.skein.proto.admin.v1.EdgeOptions;
import dev.skein.proto.admin.v1.FsyncMode;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.PayloadFormat;
import dev.skein.proto.admin.v1.Presence;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.admin.v1.RoomOptions;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.replication.control.EdgeRules;
import dev.skein.replication.control.RoomRules;
import dev.skein.wire.Presets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The keys of one entry of {@code cluster.namespaces}, and how they become a {@link NamespaceSpec}. Their defaults are
 * part of the cluster's hash, so they never change. A later option leaves its field unset while it has its default.
 */
final class NamespaceKeys {
    private static final String AUTO = "auto";
    private static final ValueType<String> PLACE = ValueType.text(NodeEntry.PLACE, NodeEntry.PLACE_EXPECTED);
    private static final ValueType<String> NAMESPACE_NAME = ValueType.matching(
            "(?!control$)[a-z][a-z0-9_-]{0,63}",
            "1 to 64 lower-case letters, digits, '-' or '_', starting with a letter, not control");

    /** The subscribers that get join and leave events. */
    enum JoinLeave {
        NONE,
        ASKED,
        ALL
    }

    /** Replaces the defaults of some keys. */
    enum Preset {
        NONE,
        CHAT,
        LIVE
    }

    // spotless:off
    static final Option<String> NAMESPACES = Option.group("namespaces").list().byDefault("`[{name: default}]`")
            .help("Created when the cluster first starts; changed later at run time only.");
    static final Option<String> NAMESPACE = NAMESPACES.text("name", NAMESPACE_NAME).required()
            .details("The part of a channel's name before the colon.");
    static final Option<Preset> PRESET = NAMESPACES.word("preset", Preset.NONE)
            .help("none, chat or live: other defaults for changes, payload, messageSizeMax and rooms.")
            .details("See [Presets](changes.md#presets).");
    static final Option<Long> SHARD_COUNT = NAMESPACES.number("shards", 24, SHARDS.min, SHARDS.max)
            .help("Raft groups, fixed for ever. Higher: spreads load wider, costs idle load and memory.");
    static final Option<SurvivalGoal> SURVIVAL_GOAL = NAMESPACES.constant("survivalGoal", SURVIVAL_GOAL_ZONE)
            .byDefault("`region` with three or more regions, otherwise `zone`")
            .help("region or zone: what acknowledged messages outlive. Region costs a round trip between regions.");
    static final Option<String> HOME_REGION = NAMESPACES.text("homeRegion", PLACE)
            .values("one of `cluster.regions`, or `auto` for the first with `autoHome`").byDefault("the first")
            .help("Where leaders prefer to be: publishing is fastest there.");
    static final Option<Boolean> AUTO_HOME = NAMESPACES.value("autoHome", false, ValueType.FLAG)
            .help("Each shard's leader follows its publishers, starting in the home region.");
    static final Option<String> RESIDENCY = NAMESPACES.text("regions", PLACE).list().values("one of `cluster.regions`")
            .byDefault("all, also those added later")
            .help("Data residency: the only regions that may store the namespace.");
    static final Option<Long> VOTERS = NAMESPACES.number("voters", 0, 0, 5).values("0, 3, or 5 with the goal `region`")
            .help("3 or 5; 0: what goal and nodes suggest. More: survives more, costs disk and traffic.");
    static final Option<FsyncMode> FSYNC = NAMESPACES.constant("fsync", FsyncMode.FSYNC_MODE_ALWAYS)
            .help("always: on disk before the acknowledgement.")
            .help("interval: faster, lost if a quorum loses power at once.");

    static final Option<String> RETENTION = NAMESPACES.mapping("retention")
            .help("How long messages are kept, per channel; 0 means without limit. Higher costs disk.");
    static final Option<Duration> AGE = RETENTION.duration("age", ZERO, ZERO, ofDays(3_650))
            .comment("In log time.").details("Messages older than this, in log time, are removed.");
    static final Option<Long> BYTES = RETENTION.size("bytes", 0, 0, 1L << 50)
            .comment("Of message bodies.").details("A channel keeps at least this many bytes of its newest messages.");
    static final Option<Long> MESSAGES = RETENTION.number("messages", 0, 0, Long.MAX_VALUE)
            .comment("Messages.").details("A channel keeps at least this many of its newest messages.");
    static final Option<Duration> FORGET_CHANNELS = RETENTION.duration("forgetChannelsAfter", ZERO, ZERO, ofDays(3_650))
            .help("Empty channels idle for this long are deleted; new channels then start above serial 1.")
            .details("Set `age` too, because only it empties a channel. Do not forget channels that serve as locks.");

    static final Option<Boolean> LATEST_PER_KEY = RETENTION.value("latestPerKey", false, ValueType.FLAG)
            .help("A message with a key replaces the earlier one with that key in its channel.");

    static final Option<Duration> DEDUP_WINDOW = NAMESPACES.duration("dedupWindow", ofMinutes(10),
                    ofMillis(DEDUP_WINDOW_MS.min), ofMillis(DEDUP_WINDOW_MS.max))
            .help("How long message ids are remembered. Higher: later retries are caught, costs memory and disk.");

    static final Option<Long> MESSAGE_SIZE =
            NAMESPACES.size("messageSizeMax", 256 << 10, MESSAGE_BYTES.min, MESSAGE_BYTES.max)
            .help("Largest message. Higher: others wait longer behind it.");
    static final Option<PayloadFormat> PAYLOAD = NAMESPACES.constant("payload", PayloadFormat.PAYLOAD_FORMAT_ANY)
            .help("any, json or json_object: what every publisher must send. Choose json where browsers subscribe.")
            .details("A payload that is not JSON reaches a JSON client only in base64.");
    static final Option<Boolean> CHANGES = NAMESPACES.value("changes", false, ValueType.FLAG)
            .help("Edits, appends, reactions and read markers. Costs a row in the store for each message.")
            .details("It cannot be switched off, or combined with `latestPerKey`.");

    static final Option<String> ROOMS = NAMESPACES.add(RoomKeys.ROOMS);

    static final Option<String> PRESENCE = NAMESPACES.mapping("presence").help("Whether channels track their members.");
    static final Option<Boolean> ENABLED = PRESENCE.value("enabled", false, ValueType.FLAG)
            .byDefault("`true` if the `presence` mapping is present")
            .help("Joins and leaves are written to the log.");
    static final Option<Duration> LEASE = PRESENCE.duration("lease", ofSeconds(15),
                    ofMillis(LEASE_MS.min), ofMillis(LEASE_MS.max))
            .help("How long members of a failed node stay listed. Lower: short outages remove them.");
    static final Option<Long> MEMBERS_MAX = PRESENCE.number("membersMax", 50_000, MEMBERS.min, MEMBERS.max)
            .comment("In one channel. Higher: costs memory.").details("Members of a channel. Higher: more memory.");
    static final Option<JoinLeave> JOIN_LEAVE = PRESENCE.word("joinLeave", JoinLeave.NONE)
            .help("none, asked or all: subscribers that get join and leave events. Costly in large channels.");

    /** The keys are the fields of {@link EdgeOptions}. */
    static final Option<String> EDGE_RULES = NAMESPACES.mapping("edge")
            .help("What gateway clients may do, if their credentials also allow it.");

    static {
        String clients = "anyone, users, subscribers, subscribed_users, nobody";
        edge("subscribe", "anyone, users, nobody").details("Who may subscribe without a subscription token.");
        edge("publish", clients).details("Who may publish.");
        edge("presence", clients).details("Who may see members, joins and leaves.");
        edge("history", clients + ", off")
                .details("Who may read history, also by recovering or polling. `off` also applies to the server API.");
        edge("positioning", "asked, always, never")
                .details("Whether subscriptions get positions. `never` needs recovery `never` or history `off`.");
        edge("recovery", "asked, always, never")
                .details("Whether a subscription resumes after a reconnection. `never` also refuses `/poll`.")
                .details("Only subscribers whom `history` admits recover.");
        edge("differences", "asked, never").alias("delta").details("Whether clients can get delta compression.");
        edge("payload", "any, json, json_object").details("What gateway clients may publish.");
        EDGE_RULES.value("userLimited", false, ValueType.FLAG).details("Whether `name#u1,u2` is for those users only.");
    }
    // spotless:on

    private NamespaceKeys() {}

    static NamespaceSpec read(Section section, List<String> clusterRegions) {
        NamespaceSpec.Builder spec = placement(section, clusterRegions);
        NamespaceSpec preset = preset(section);
        spec.setName(section.get(NAMESPACE))
                .setShards(section.integer(SHARD_COUNT))
                .setVoters(voters(section, spec.getSurvivalGoal()))
                .setFsync(section.get(FSYNC))
                .setRetention(retention(section.section(RETENTION)))
                .setDedupWindowMs(section.get(DEDUP_WINDOW).toMillis())
                .setMessageBytesMax(section.get(MESSAGE_SIZE, preset.getMessageBytesMax()));
        presence(section).ifPresent(spec::setPresence);
        spec.setEdge(edgeRules(section.section(EDGE_RULES)));
        unlessDefault(section, PAYLOAD, preset.getPayload()).ifPresent(spec::setPayload);
        unlessDefault(section, CHANGES, preset.getChanges()).ifPresent(spec::setChanges);
        RoomOptions rooms = RoomKeys.read(section.section(ROOMS), preset.getRooms());
        if (!rooms.equals(RoomOptions.getDefaultInstance())) {
            spec.setRooms(rooms);
        }
        if (spec.getChanges() && spec.getRetention().getLatestPerKey()) {
            section.refuse(CHANGES, true, "false, because retention.latestPerKey is set");
        }
        if (RoomRules.conflict(spec.build()) != null) {
            section.section(ROOMS)
                    .refuse(
                            RoomKeys.PARTICIPANTS,
                            true,
                            "false without changes, or with retention.forgetChannelsAfter");
        }
        return spec.build();
    }

    private static NamespaceSpec preset(Section section) {
        return switch (section.get(PRESET)) {
            case CHAT -> Presets.CHAT;
            case LIVE -> Presets.LIVE;
            case NONE ->
                NamespaceSpec.newBuilder()
                        .setMessageBytesMax(MESSAGE_SIZE.fallback)
                        .setPayload(PAYLOAD.fallback)
                        .build();
        };
    }

    private static <T> Optional<T> unlessDefault(Section section, Option<T> option, T ofPreset) {
        return Optional.of(section.get(option, ofPreset)).filter(value -> !value.equals(option.fallback));
    }

    private static NamespaceSpec.Builder placement(Section section, List<String> clusterRegions) {
        List<String> residency = residency(section, clusterRegions);
        List<String> regions = residency.isEmpty() ? clusterRegions : residency;
        SurvivalGoal goal = section.get(SURVIVAL_GOAL, regions.size() >= 3 ? SURVIVAL_GOAL_REGION : SURVIVAL_GOAL_ZONE);
        String home = homeRegion(section, regions);
        // A region that is really called "auto" keeps its meaning.
        boolean auto = home.equals(AUTO) && !regions.contains(AUTO);
        boolean autoHome = section.get(AUTO_HOME, auto);
        if (auto && !autoHome) {
            section.refuse(AUTO_HOME, false, "true or missing, because homeRegion is auto");
        }
        return NamespaceSpec.newBuilder()
                .addAllRegions(residency)
                .setSurvivalGoal(goal)
                .setHomeRegion(auto ? regions.stream().findFirst().orElse("") : home)
                .setAutoHome(autoHome);
    }

    private static List<String> residency(Section section, List<String> regions) {
        if (!section.has(RESIDENCY)) {
            return List.of();
        }
        String expected = "one of " + String.join(", ", regions);
        return section.texts(RESIDENCY.restricted(regions::contains, expected)).stream()
                .distinct()
                .toList();
    }

    private static String homeRegion(Section section, List<String> regions) {
        Option<String> option = HOME_REGION.restricted(
                region -> regions.isEmpty() || regions.contains(region) || region.equals(AUTO),
                "one of " + String.join(", ", regions));
        return section.get(option, regions.isEmpty() ? "" : regions.get(0));
    }

    private static int voters(Section section, SurvivalGoal goal) {
        int voters = section.integer(VOTERS);
        if (!NamespaceBounds.allowsVoters(goal, voters)) {
            section.refuse(VOTERS, voters, goal == SURVIVAL_GOAL_REGION ? "3 or 5" : "3 for survival goal ZONE");
        }
        return voters;
    }

    private static Retention retention(Section section) {
        return Retention.newBuilder()
                .setAgeMs(section.get(AGE).toMillis())
                .setBytesPerChannel(section.get(BYTES))
                .setMessagesPerChannel(section.get(MESSAGES))
                .setForgetChannelsAfterMs(section.get(FORGET_CHANNELS).toMillis())
                .setLatestPerKey(section.get(LATEST_PER_KEY))
                .build();
    }

    /** Empty if every setting has its default. */
    private static Optional<Presence> presence(Section namespace) {
        Section section = namespace.section(PRESENCE);
        Presence.Builder presence = Presence.newBuilder()
                .setEnabled(section.get(ENABLED, namespace.has(PRESENCE)))
                .setLeaseMs(section.get(LEASE).toMillis())
                .setMembersMax(section.integer(MEMBERS_MAX));
        JoinLeave events = section.get(JOIN_LEAVE);
        presence.setJoinLeave(events != JoinLeave.NONE).setForceJoinLeave(events == JoinLeave.ALL);
        Presence defaults = Presence.newBuilder()
                .setLeaseMs(LEASE.fallback.toMillis())
                .setMembersMax(MEMBERS_MAX.fallback.intValue())
                .build();
        return Optional.of(presence.build()).filter(read -> !read.equals(defaults));
    }

    private static EdgeOptions edgeRules(Section section) {
        EdgeOptions.Builder options = EdgeOptions.newBuilder();
        for (Option<?> option : EDGE_RULES.children) {
            FieldDescriptor field = EdgeRuleWords.field(option.key);
            Object value = section.get(option);
            if (!value.equals(option.fallback)) {
                options.setField(
                        field,
                        value instanceof String word
                                ? field.getEnumType()
                                        .findValueByNumber(
                                                EdgeRuleWords.words(field).indexOf(word) + 1)
                                : value);
            }
        }
        String problem = EdgeRules.problem(options.build());
        if (problem != null) {
            // It begins with "edge.", as the section's name ends.
            section.problems().add(section.name(problem.substring(problem.indexOf('.') + 1)));
        }
        return options.build();
    }

    private static Option<String> edge(String key, String values) {
        List<String> words = EdgeRuleWords.words(EdgeRuleWords.field(key));
        return EDGE_RULES.value(key, words.get(0), ValueType.word(words)).values("one of " + values);
    }
}
