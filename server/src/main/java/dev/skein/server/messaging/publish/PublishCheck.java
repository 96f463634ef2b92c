package dev.skein.server.messaging.publish;

import static dev.skein.server.messaging.publish.SectionRefusals.invalid;
import static dev.skein.server.messaging.publish.SectionRefusals.tooLarge;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.core.ShardId;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.server.access.PublishPermit;
import dev.skein.server.peer.locate.NamespaceFacts;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.ChannelHash;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.RoomChanges;
import dev.skein.wire.SectionView;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Refuses sections that can never be taken, with the field, its value and what was expected. The others go on as the bytes that
 * came, unless a channel was written without its namespace. Thread-safe.
 */
public final class PublishCheck {

    /** Header keys with this beginning are the gateways' own: a client can't set them. */
    public static final String RESERVED_HEADERS = "skein-edge-";

    /** How long a publish is tried when it doesn't say. */
    static final long TIMEOUT_MILLIS_DEFAULT = 5_000;

    /** Longest time a publish may ask for; longer ones are cut to it. */
    public static final long TIMEOUT_MILLIS_MAX = 60_000;

    private static final int PRODUCER_BYTES = 16;

    /** What a byte that is no UTF-8 has become in a section's channel. */
    private static final char REPLACEMENT = '\uFFFD';

    private final ShardMap shards;
    private final boolean mayReserve;
    private final boolean authored;

    public PublishCheck(ShardMap shards) {
        this(shards, false, false);
    }

    private PublishCheck(ShardMap shards, boolean mayReserve, boolean authored) {
        this.shards = shards;
        this.mayReserve = mayReserve;
        this.authored = authored;
    }

    /** The same for a node's own sections, which may carry reserved headers and producer ids. */
    PublishCheck ofGateway() {
        return new PublishCheck(shards, true, authored);
    }

    /** The same for the section of a permit, in which the node may have set the authors. */
    PublishCheck of(PublishPermit permit) {
        return permit.authored() ? new PublishCheck(shards, mayReserve, true) : this;
    }

    /**
     * Checks a section.
     *
     * @param timeoutMs as it came on the wire, unsigned; 0: the default
     */
    Verdict check(SectionView section, int timeoutMs) {
        Error wrong = wrongShape(section);
        return wrong == null ? checkChannels(section, timeoutMs) : new Refused(wrong);
    }

    /** The shard of a section that has passed, unless its namespace was deleted since. */
    Optional<ShardId> shardOf(SectionView section) {
        return shards.shardOf(ChannelName.parse(section.channel(0)));
    }

    /** Why a client's section is denied or can never be taken, or null. */
    public @Nullable Error refusal(PublishPermit permit) {
        return permit.denial() == null ? of(permit).refusal(permit.section()) : permit.denial();
    }

    /** Why a section can never be taken, or null. */
    public @Nullable Error refusal(SectionView section) {
        return check(section, 0) instanceof Refused refused ? refused.error() : null;
    }

    /**
     * Refuses a section that its producer numbered for another shard count.
     *
     * @param numberedFor as it came on the wire; 0: not checked
     */
    public @Nullable Error wrongShardCount(SectionView section, int numberedFor) {
        if (numberedFor == 0 || section.parts() == 0) {
            return null;
        }
        String channel = section.channel(0);
        int colon = channel.indexOf(':');
        NamespaceFacts facts = shards.namespace(colon < 0 ? ChannelName.DEFAULT_NAMESPACE : channel.substring(0, colon))
                .orElse(null);
        return facts == null || facts.shards() == numberedFor ? null : ShardMap.createdAgain(facts);
    }

    private @Nullable Error wrongShape(SectionView section) {
        int parts = section.parts();
        if (parts == 0) {
            return invalid("channels", parts, "at least 1");
        }
        boolean special = section.hasExpectedLastSerial() || section.atomic() || section.ephemeral();
        if (special && parts > 1) {
            return invalid("channels", parts, "1 with expected_last_serial, atomic or ephemeral");
        }
        for (int part = 0; part < parts; part++) {
            if (section.first(part) == section.first(part + 1)) {
                return invalid(SectionRefusals.channelName(part) + ".messages", 0, "at least 1");
            }
        }
        return section.messages() > Limits.MESSAGES_PER_PUBLISH_MAX
                ? tooLarge("messages", section.messages(), "at most " + Limits.MESSAGES_PER_PUBLISH_MAX)
                : wrongProducer(section);
    }

    private @Nullable Error wrongProducer(SectionView section) {
        int size = section.producer().size();
        if (size != 0 && size != PRODUCER_BYTES) {
            return invalid("producer bytes", size, "0 or " + PRODUCER_BYTES);
        }
        long first = section.firstSequence();
        if (size == 0 && first != 0) {
            return invalid("first_sequence", Long.toUnsignedString(first), "0 without a producer");
        }
        if (first == 1 && !mayReserve && LetterFormat.isLetter(section.producer())) {
            return invalid("producer", "an id that is reserved for dead letters", "16 random bytes");
        }
        boolean countable = first >= 1 && first <= Long.MAX_VALUE - Limits.MESSAGES_PER_PUBLISH_MAX;
        return size != 0 && !countable
                ? invalid("first_sequence", Long.toUnsignedString(first), "1 or more with a producer")
                : null;
    }

    private Verdict checkChannels(SectionView section, int timeoutMs) {
        Place place = new Place();
        for (int part = 0; part < section.parts(); part++) {
            Error wrong = wrongChannel(section, part, place);
            if (wrong != null) {
                return new Refused(wrong);
            }
        }
        return checkBodies(section, place, timeoutMs);
    }

    private @Nullable Error wrongChannel(SectionView section, int part, Place place) {
        ChannelKey key = section.channelKey(part);
        if (place.names(key)) {
            return wrongShard(key, part, place);
        }
        String written = key.toString();
        if (!place.isUtf8 && written.indexOf(REPLACEMENT) >= 0) {
            if (!isReadable(section)) {
                return SectionRefusals.channel(part, Checks.text("channel", "\"" + written + "\"", "UTF-8"));
            }
            place.isUtf8 = true;
        }
        try {
            return wrongPlace(ChannelName.parse(written), written, part, place);
        } catch (IllegalArgumentException invalid) {
            return SectionRefusals.channel(part, String.valueOf(invalid.getMessage()));
        }
    }

    /** The first part says where the section belongs; the others must agree. */
    private @Nullable Error wrongPlace(ChannelName name, String written, int part, Place place) {
        NamespaceFacts facts = shards.namespace(name.namespace()).orElse(null);
        if (facts == null) {
            return shards.unknown(name.namespace());
        }
        if (place.facts == null) {
            place.facts = facts;
            place.prefix = (facts.name() + ":").getBytes(StandardCharsets.UTF_8);
        }
        String full = name.full();
        place.hasShortName |= full.length() != written.length();
        String namespace = place.facts.name();
        return name.namespace().equals(namespace)
                ? wrongShard(ChannelKey.of(full), part, place)
                : invalid(
                        SectionRefusals.channelName(part) + ".channel",
                        full,
                        "one of namespace " + namespace + ", as channels[0]");
    }

    private static @Nullable Error wrongShard(ChannelKey full, int part, Place place) {
        NamespaceFacts facts = Objects.requireNonNull(place.facts);
        int number = ChannelHash.shardOf(full.checksum(), facts.shards());
        ShardId shard = place.shard;
        if (shard == null) {
            place.shard = new ShardId(facts.name(), number);
            return null;
        }
        return number == shard.number()
                ? null
                : invalid(
                        SectionRefusals.channelName(part) + ".channel",
                        full + " of shard " + new ShardId(facts.name(), number),
                        "one of shard " + shard + ", as channels[0]");
    }

    private Verdict checkBodies(SectionView section, Place place, int timeoutMs) {
        NamespaceFacts facts = Objects.requireNonNull(place.facts);
        BodyCheck bodies = new BodyCheck(section, facts, mayReserve, authored);
        for (int part = 0; part < section.parts(); part++) {
            Error wrong = bodies.wrong(part);
            if (wrong != null) {
                return new Refused(wrong);
            }
        }
        if (ChangeKinds.isOfRoom(bodies.change()) && !shards.rooms(facts.name()).getParticipants()) {
            return new Refused(facts.participantsOff());
        }
        Error unfit =
                bodies.hasThreading() || RoomChanges.needsLevel9(bodies.change().getRoom())
                        ? shards.lacksLevel(FeatureLevel.SAFE_DEFAULTS, "this message")
                        : null;
        unfit = unfit == null && bodies.hasThreading() ? ThreadingCheck.problem(section) : unfit;
        if (unfit != null) {
            return new Refused(unfit);
        }
        if (section.size() > Limits.PUBLISH_BYTES_MAX) {
            return new Refused(tooLarge("section bytes", section.size(), "at most " + Limits.PUBLISH_BYTES_MAX));
        }
        boolean repeatable = !section.producer().isEmpty()
                || !section.ephemeral() && bodies.allNamed()
                || ChangeKinds.isMarker(bodies.change());
        SectionView full = place.hasShortName ? withFullNames(section) : section;
        if (full != null && ChangeKinds.isReaction(bodies.change().getKind())) {
            full = ChangeCheck.withNormalReaction(full, bodies.change(), shards.rooms(facts.name()));
        }
        return full == null
                ? new Refused(invalid("section", section.size() + " bytes", "a serialised Section"))
                : new Passed(
                        new CheckedPublish(Objects.requireNonNull(place.shard), full, repeatable, timeout(timeoutMs)));
    }

    /** A change as its channel stores it, for a publish hook to judge. */
    public Change asStored(String channel, Change change) {
        return EmojiSpelling.asStored(
                change, shards.rooms(ChannelName.parse(channel).namespace()));
    }

    /** Whether the generated parser takes it, which looks at the channels' bytes. */
    private static boolean isReadable(SectionView section) {
        try {
            PublishSection.parseFrom(section.bytes());
            return true;
        } catch (InvalidProtocolBufferException notUtf8) {
            return false;
        }
    }

    /** Null when the generated parser doesn't take the section. */
    private static @Nullable SectionView withFullNames(SectionView section) {
        try {
            PublishSection.Builder full = PublishSection.parseFrom(section.bytes()).toBuilder();
            full.getChannelsBuilderList()
                    .forEach(part ->
                            part.setChannel(ChannelName.parse(part.getChannel()).full()));
            return SectionView.of(full.build().toByteString());
        } catch (InvalidProtocolBufferException malformed) {
            return null;
        }
    }

    private static long timeout(int timeoutMs) {
        long asked = Integer.toUnsignedLong(timeoutMs);
        return asked == 0 ? TIMEOUT_MILLIS_DEFAULT : Math.min(asked, TIMEOUT_MILLIS_MAX);
    }

    /** Where a section belongs, as far as its parts have been looked at. */
    private static final class Place {

        private @Nullable NamespaceFacts facts;
        private @Nullable ShardId shard;
        private boolean hasShortName;

        /** What the namespace's full names begin with. */
        private byte @Nullable [] prefix;

        /** All channels are known to be; found out at most once, because it means decoding everything. */
        private boolean isUtf8;

        /** Whether this is clearly the full name of a channel in the same namespace, as nearly all are. */
        private boolean names(ChannelKey written) {
            return prefix != null
                    && written.isPlain()
                    && written.size() > prefix.length
                    && written.size() <= prefix.length + ChannelName.NAME_BYTES_MAX
                    && written.startsWith(prefix, 0, prefix.length);
        }
    }

    /** What the check found. */
    sealed interface Verdict {}

    /** It may be proposed. */
    public record Passed(CheckedPublish publish) implements Verdict {}

    /** It can't be taken. */
    public record Refused(Error error) implements Verdict {}
}
