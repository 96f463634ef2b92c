package dev.skein.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.client.v1.RoomRole;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What the actions of a room change have in common, their names in JSON, and the names of direct conversations. */
public final class RoomChanges {

    /** For error messages. */
    public static final String ACTIONS = "create, open_direct, update, delete, add, join, leave, remove, set_role,"
            + " hand_over, mute, ban, unban, pin, unpin, mark_unread, prefer or forget";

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
        return action == RoomAction.ROOM_ACTION_JOIN || action == RoomAction.ROOM_ACTION_LEAVE || isPersonal(action);
    }

    /** Whether it only changes its author's list of rooms. */
    public static boolean isPersonal(RoomAction action) {
        return action == RoomAction.ROOM_ACTION_MARK_UNREAD || action == RoomAction.ROOM_ACTION_PREFER;
    }

    /** Whether it names a message. */
    public static boolean isPin(RoomAction action) {
        return action == RoomAction.ROOM_ACTION_PIN || action == RoomAction.ROOM_ACTION_UNPIN;
    }

    /** Whether it concerns the room itself, and names no user. */
    public static boolean isOfRoom(RoomAction action) {
        return configures(action) || isPin(action) || action == RoomAction.ROOM_ACTION_DELETE;
    }

    /** Whether a change has a setting that only {@link #configures} actions take. */
    public static boolean hasSettings(RoomChange change) {
        return change.hasOpen() || change.hasHideHistory() || change.hasDescription() || hasWritingRules(change);
    }

    public static boolean hasWritingRules(RoomChange change) {
        return change.hasSlowModeMs() || change.hasModeratorsOnly();
    }

    /** Whether a change uses anything that feature level 9 has added. */
    public static boolean needsLevel9(RoomChange change) {
        return isNew(change.getAction()) || hasNewFields(change);
    }

    public static boolean hasNewFields(RoomChange change) {
        return hasWritingRules(change) || change.getExpectedVersion() != 0 || change.getStayOut();
    }

    /** Below feature level 9, apply must treat that level's actions as a release that does not know them. */
    public static RoomAction action(RoomChange change, boolean hasLevel9) {
        return !hasLevel9 && isNew(change.getAction()) ? RoomAction.UNRECOGNIZED : change.getAction();
    }

    private static boolean isNew(RoomAction action) {
        return action == RoomAction.UNRECOGNIZED || action.getNumber() > RoomAction.ROOM_ACTION_FORGET_VALUE;
    }

    /** Whether a channel, with its namespace, has the name of a direct conversation. */
    public static boolean isDirect(String channel) {
        return channel.startsWith(DIRECT_PREFIX, channel.indexOf(':') + 1);
    }

    /** Whether a channel, with its namespace, is the conversation of these users. */
    public static boolean isDirect(String channel, String one, String other) {
        return channel.endsWith(":" + directName(one, other));
    }

    /** Whether its subject may be no participant afterwards. */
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
