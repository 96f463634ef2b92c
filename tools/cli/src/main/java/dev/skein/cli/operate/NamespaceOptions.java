package dev.skein.cli.operate;

import dev.skein.cli.output.Json;
import dev.skein.client.admin.EdgeOptions;
import dev.skein.client.admin.FsyncMode;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.PayloadFormat;
import dev.skein.client.admin.Presence;
import dev.skein.client.admin.PresenceChange;
import dev.skein.client.admin.Preset;
import dev.skein.client.admin.Retention;
import dev.skein.client.admin.RetentionChange;
import dev.skein.core.Checks;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Sizes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code namespaces create} and {@code update}. */
final class NamespaceOptions {

    @Mixin
    private PlacementOptions placement = new PlacementOptions();

    @Option(
            names = "--preset",
            paramLabel = "NAME",
            description =
                    "CHAT or LIVE: limits for that kind of product. Stricter values stay, and other flags override it.")
    private @Nullable Preset preset;

    @Mixin
    private RoomPolicy rooms = new RoomPolicy();

    @Option(names = "--fsync", paramLabel = "MODE", description = "ALWAYS or INTERVAL.")
    private @Nullable FsyncMode fsync;

    @Option(
            names = "--payload",
            paramLabel = "FORMAT",
            defaultValue = "DEFAULT",
            description = "What every publisher must send: ANY, JSON or JSON_OBJECT. Use JSON for browsers.")
    private PayloadFormat payload = PayloadFormat.DEFAULT;

    @Option(
            names = "--retention-age",
            paramLabel = "DURATION",
            description = "How long messages are kept, such as 30d; 0: unlimited.")
    private @Nullable String age;

    @Option(
            names = "--retention-bytes",
            paramLabel = "SIZE",
            description = "Size limit per channel, such as 1GiB; 0: unlimited.")
    private @Nullable String bytes;

    @Option(names = "--retention-messages", paramLabel = "N", description = "Messages per channel; 0: unlimited.")
    private @Nullable Long messages;

    @Option(
            names = "--forget-channels-after",
            paramLabel = "DURATION",
            description = "Idle time after which an empty channel is deleted; 0: never.")
    private @Nullable String forget;

    @Option(names = "--latest-per-key", description = "Keep only the latest message of each key and channel.")
    private @Nullable Boolean latestPerKey;

    @Option(
            names = "--changes",
            description = "Allow edits, appends, reactions and read markers. It cannot be switched off again.")
    private @Nullable Boolean changes;

    @Option(names = "--dedup-window", paramLabel = "DURATION", description = "How long message ids are remembered.")
    private @Nullable String dedup;

    @Option(
            names = {"--message-size-max", "--message-bytes-max"},
            paramLabel = "SIZE",
            description = "Largest message, up to 512KiB. Default: 256KiB.")
    private @Nullable String messageBytes;

    @Option(
            names = "--presence",
            arity = "1",
            paramLabel = "true|false",
            description = "Whether channels track their members.")
    private @Nullable Boolean presence;

    @Option(
            names = "--presence-lease",
            paramLabel = "DURATION",
            description = "How long members of a failed node stay listed.")
    private @Nullable String lease;

    @Option(names = "--members-max", paramLabel = "N", description = "Members of a channel; default 50000.")
    private @Nullable Integer membersMax;

    @Option(
            names = "--join-leave",
            paramLabel = "WHO",
            description = "Subscribers that get join and leave events: NONE, ASKED or ALL.")
    private @Nullable Told told;

    @Mixin
    private QuotaOptions quota = new QuotaOptions();

    /** Who is told who comes and goes. */
    enum Told {
        NONE,
        ASKED,
        ALL
    }

    /** The options of a namespace, for {@code --json}. */
    static Map<String, Object> json(NamespaceSpec spec) {
        return Json.of(
                "name",
                spec.name(),
                "shards",
                spec.shards(),
                "survivalGoal",
                spec.survivalGoal().name(),
                "homeRegion",
                spec.homeRegion(),
                "autoHome",
                spec.autoHome(),
                "changes",
                spec.changes(),
                "quota",
                QuotaOptions.json(spec.quota()),
                "regions",
                spec.regions(),
                "voters",
                spec.voters(),
                "fsync",
                spec.fsync().name(),
                "retentionAgeMs",
                spec.retention().age().toMillis(),
                "retentionBytesPerChannel",
                spec.retention().bytesPerChannel(),
                "retentionMessagesPerChannel",
                spec.retention().messagesPerChannel(),
                "retentionForgetChannelsAfterMs",
                spec.retention().forgetChannelsAfter().toMillis(),
                "retentionLatestPerKey",
                spec.retention().latestPerKey(),
                "dedupWindowMs",
                spec.dedupWindow().toMillis(),
                "messageBytesMax",
                spec.messageBytesMax(),
                "presence",
                spec.presence().enabled(),
                "presenceLeaseMs",
                spec.presence().lease().toMillis(),
                "membersMax",
                spec.presence().membersMax(),
                "joinLeave",
                spec.presence().joinLeave(),
                "forceJoinLeave",
                spec.presence().forceJoinLeave(),
                "edge",
                EdgePolicy.json(spec.edge()),
                "rooms",
                RoomPolicy.json(spec.rooms()),
                "payload",
                (spec.payload() == PayloadFormat.DEFAULT ? PayloadFormat.ANY : spec.payload()).name());
    }

    /** A new namespace with the given options. */
    NamespaceSpec.Builder spec(String name) {
        NamespaceSpec.Builder spec = NamespaceSpec.builder(name);
        Optional.ofNullable(preset).ifPresent(spec::preset);
        spec.rooms(rooms.options(name)).quota(quota.quota());
        payload().ifPresent(spec::payload);
        Optional.ofNullable(changes).ifPresent(spec::changes);
        placement.goal().ifPresent(spec::survivalGoal);
        placement.home().ifPresent(spec::homeRegion);
        placement.regions().ifPresent(spec::regions);
        Optional.ofNullable(fsync).ifPresent(spec::fsync);
        retention().ifPresent(spec::retention);
        dedup().ifPresent(spec::dedupWindow);
        messageBytes().ifPresent(spec::messageBytesMax);
        presence().ifPresent(spec::presence);
        return spec;
    }

    /** The given options as a change. */
    NamespaceChange change(String name, EdgeOptions edge) {
        NamespaceChange.Builder change = NamespaceChange.builder(name)
                .edge(edge)
                .retentionChange(retentionChange())
                .presenceChange(presenceChange());
        Optional.ofNullable(preset).ifPresent(change::preset);
        change.rooms(rooms.options(name)).quota(quota.quota());
        payload().ifPresent(change::payload);
        placement.goal().ifPresent(change::survivalGoal);
        placement.home().ifPresent(change::homeRegion);
        placement.regions().ifPresent(change::regions);
        Optional.ofNullable(fsync).ifPresent(change::fsync);
        dedup().ifPresent(change::dedupWindow);
        messageBytes().ifPresent(change::messageBytesMax);
        if (changes != null) {
            Checks.check(changes, "--changes", false, "true, because changes cannot be switched off");
            change.enableChanges();
        }
        return change.build();
    }

    boolean hasPreset() {
        return preset != null;
    }

    private PresenceChange presenceChange() {
        return new PresenceChange(
                Optional.ofNullable(presence),
                Optional.ofNullable(lease).map(text -> Durations.parse("--presence-lease", text)),
                membersMax == null ? OptionalInt.empty() : OptionalInt.of(membersMax),
                Optional.ofNullable(told).map(who -> who != Told.NONE),
                Optional.ofNullable(told).map(who -> who == Told.ALL));
    }

    /** All presence settings, with defaults for those not given. Empty if none is given. */
    private Optional<Presence> presence() {
        PresenceChange given = presenceChange();
        return given.equals(PresenceChange.none())
                ? Optional.empty()
                : Optional.of(new Presence(
                        given.enabled().orElse(true),
                        given.lease().orElse(Duration.ZERO),
                        given.membersMax().orElse(0),
                        given.joinLeave().orElse(false),
                        given.forceJoinLeave().orElse(false)));
    }

    private RetentionChange retentionChange() {
        Checks.check(messages == null || messages >= 0, "--retention-messages", String.valueOf(messages), "0 or more");
        return new RetentionChange(
                Optional.ofNullable(age).map(text -> Durations.parseLimit("--retention-age", text)),
                bytes == null ? OptionalLong.empty() : OptionalLong.of(Sizes.parseLimit("--retention-bytes", bytes)),
                messages == null ? OptionalLong.empty() : OptionalLong.of(messages),
                Optional.ofNullable(forget).map(text -> Durations.parseLimit("--forget-channels-after", text)),
                Optional.ofNullable(latestPerKey));
    }

    /** All retention settings, unlimited where not given. Empty if none is given. */
    private Optional<Retention> retention() {
        RetentionChange given = retentionChange();
        return given.equals(RetentionChange.none())
                ? Optional.empty()
                : Optional.of(new Retention(
                        given.age().orElse(Duration.ZERO),
                        given.bytesPerChannel().orElse(0),
                        given.messagesPerChannel().orElse(0),
                        given.forgetChannelsAfter().orElse(Duration.ZERO),
                        given.latestPerKey().orElse(false)));
    }

    private Optional<PayloadFormat> payload() {
        return Optional.of(payload).filter(format -> format != PayloadFormat.DEFAULT);
    }

    private Optional<Duration> dedup() {
        return Optional.ofNullable(dedup).map(text -> Durations.parse("--dedup-window", text));
    }

    private OptionalLong messageBytes() {
        return messageBytes == null
                ? OptionalLong.empty()
                : OptionalLong.of(Sizes.parse("--message-bytes-max", messageBytes));
    }
}
