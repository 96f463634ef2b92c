package dev.skein.cli.transfer;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.google.common.base.CharMatcher;
import dev.skein.core.Checks;
import dev.skein.wire.RoomChanges;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/** One line of an import or an export. {@code docs/reference/import.md} documents each field. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Line.Room.class, name = "room"),
    @JsonSubTypes.Type(value = Line.Participant.class, name = "participant"),
    @JsonSubTypes.Type(value = Line.Message.class, name = "message"),
    @JsonSubTypes.Type(value = Line.Reaction.class, name = "reaction")
})
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
sealed interface Line {

    /** It refuses unknown and repeated fields, and keeps the digits of numbers. */
    JsonMapper JSON = JsonMapper.builder()
            .enable(
                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                    DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    CharMatcher SURROGATE = CharMatcher.inRange(Character.MIN_SURROGATE, Character.MAX_SURROGATE);
    Pattern LONE_SURROGATE = Pattern.compile("[\\x{D800}-\\x{DFFF}]");

    /** The name without a namespace. */
    String room();

    /** @param direct the two users of a direct conversation, whose name then only links the lines */
    record Room(
            String room,
            @Nullable List<String> direct,
            boolean open,
            boolean hideHistory,
            long slowModeMs,
            boolean moderatorsOnly,
            @Nullable JsonNode description)
            implements Line {

        public Room {
            require("room", room);
            Checks.check(direct == null || direct.size() == 2, "direct", String.valueOf(direct), "two users");
            orEmpty(direct).forEach(user -> require("direct", user));
        }
    }

    /** @param after the id of the last message that is hidden from them */
    record Participant(
            String room,
            String user,
            @Nullable String role,
            @Nullable String after) implements Line {

        static final String BANNED = "banned";

        public Participant {
            require("room", room);
            require("user", user);
            boolean isKnown = role == null
                    || role.equals(BANNED)
                    || RoomChanges.role(role).isPresent();
            Checks.check(isKnown, "role", String.valueOf(role), "member, moderator, owner or banned");
        }
    }

    /** @param thread the id of the message that it replies to */
    record Message(
            String room,
            String id,
            @Nullable String user,
            Instant time,
            @Nullable JsonNode data,
            @Nullable String base64,
            @Nullable Map<String, String> tags,
            @Nullable String thread,
            @Nullable List<String> mentions,
            boolean mentionsEverybody,
            @Nullable Instant edited,
            boolean pinned)
            implements Line {

        private static final Instant EARLIEST = Instant.parse("1971-01-01T00:00:00Z");

        public Message {
            require("room", room);
            require("id", id);
            // Seconds that were meant as milliseconds, or the other way round, must not pass.
            boolean isPlausible = time != null && time.isAfter(EARLIEST) && time.isBefore(Instant.now());
            Checks.check(
                    isPlausible, "time", String.valueOf(time), "one in the past, such as \"2024-05-01T09:30:00Z\"");
            Checks.check(data != null || base64 != null, "data", "missing", "a JSON value, or else base64");
        }
    }

    /** @param message the id of its message */
    record Reaction(String room, String message, String user, String reaction) implements Line {

        public Reaction {
            require("room", room);
            require("message", message);
            require("user", user);
            require("reaction", reaction);
        }
    }

    /** As JSON. Half a surrogate pair, which a cut emoji leaves, is escaped, because UTF-8 cannot hold it. */
    static String text(@Nullable Object value) {
        String json = JSON.writeValueAsString(value);
        return SURROGATE.matchesNoneOf(json)
                ? json
                : LONE_SURROGATE
                        .matcher(json)
                        .replaceAll(half ->
                                "\\\\u" + Integer.toHexString(half.group().charAt(0)));
    }

    static <T> List<T> orEmpty(@Nullable List<T> list) {
        return list == null ? List.of() : list;
    }

    private static void require(String field, @Nullable String value) {
        Checks.check(value != null && !value.isEmpty(), field, "missing", "a text");
    }
}
