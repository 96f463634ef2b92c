package dev.skein.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.RoomRole;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What the actions of a room change have in common, their names in JSON, and the names of direct conversations. */
public final class RoomChanges {

    /** For error messages. */
    public static final String ACTIONS =
            "create, open_direct, update, add, join, leave, remove, set_role, mute, ban, unban, mark_unread or forget";

    /** For error messages. */
    public static final String ROLES = "member, moderator or owner";

    /** Only a direct conversation may have such a name, so that nobody can take it first. */
    public static final String DIRECT_PREFIX = "direct.";

    private static final int DIRECT_HASH_DIGITS = 32;

    private RoomChanges() {}

    public static boolean isKnown(RoomAction action) {
        return action != RoomAction.ROOM_ACTION_UNSPECIFIED && action != RoomAction.UNRECOGNIZED;
    }

    public static boolean isKnown(RoomRole role) {
        return role != RoomRole.ROOM_ROLE_UNSPECIFIED && role != RoomRole.UNRECOGNIZED;
    }

    /** Whether it has settings. */
    public static boolean configures(RoomAction action) {
        return action == RoomAction.ROOM_ACTION_CREATE || action == RoomAction.ROOM_ACTION_UPDATE;
    }

    /** Whether it concerns its author, and names no user. */
    public static boolean isOfAuthor(RoomAction action) {
        return action == RoomAction.ROOM_ACTION_JOIN
                || action == RoomAction.ROOM_ACTION_LEAVE
                || action == RoomAction.ROOM_ACTION_MARK_UNREAD;
    }

    /** Whether its subject is no participant afterwards. */
    public static boolean expels(RoomAction action) {
        return switch (action) {
            case ROOM_ACTION_LEAVE, ROOM_ACTION_REMOVE, ROOM_ACTION_BAN, ROOM_ACTION_FORGET -> true;
            default -> false;
        };
    }

    /** The user whom a room change concerns: the one that it names, or else its author. */
    public static String subject(MessageBody body) {
        String named = body.getChange().getRoom().getUser();
        return named.isEmpty() ? Authors.user(body) : named;
    }

    /** The name of two users' conversation, without a namespace. Stored rooms depend on it. */
    public static String directName(String one, String other) {
        String first = one.compareTo(other) <= 0 ? one : other;
        String second = one.compareTo(other) <= 0 ? other : one;
        String hash = Hashing.sha256()
                .hashString(first.getBytes(UTF_8).length + ":" + first + second, UTF_8)
                .toString();
        return DIRECT_PREFIX + hash.substring(0, DIRECT_HASH_DIGITS);
    }

    public static String word(RoomAction action) {
        return isKnown(action) ? word(action.name(), "ROOM_ACTION_") : "unknown";
    }

    /** Empty for no role. */
    public static String word(RoomRole role) {
        return isKnown(role) ? word(role.name(), "ROOM_ROLE_") : "";
    }

    public static Optional<RoomAction> action(String word) {
        return Arrays.stream(RoomAction.values())
                .filter(action -> isKnown(action) && word(action).equals(word))
                .findAny();
    }

    public static Optional<RoomRole> role(String word) {
        return Arrays.stream(RoomRole.values())
                .filter(role -> isKnown(role) && word(role).equals(word))
                .findAny();
    }

    private static String word(String name, String prefix) {
        return name.substring(prefix.length()).toLowerCase(Locale.ROOT);
    }
}
