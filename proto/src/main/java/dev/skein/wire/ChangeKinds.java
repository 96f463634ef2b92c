package dev.skein.wire;

import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What the kinds of change have in common, and their names in JSON. */
public final class ChangeKinds {
    private static final String PREFIX = "CHANGE_KIND_";

    /** For error messages. */
    public static final String WORDS = "edit, append, delete, react, unreact, read or room";

    private ChangeKinds() {}

    /** Whether it changes the content, and so has a payload. */
    public static boolean isRevision(ChangeKind kind) {
        return kind == ChangeKind.CHANGE_KIND_EDIT || kind == ChangeKind.CHANGE_KIND_APPEND;
    }

    /** Whether a message with this field, which may be unset, has a payload. */
    public static boolean hasPayload(Change change) {
        return change.getKind() == ChangeKind.CHANGE_KIND_UNSPECIFIED || isRevision(change.getKind());
    }

    /** Whether a message with this field, which may be unset, puts more text before its readers. */
    public static boolean addsText(Change change) {
        return change.getKind() == ChangeKind.CHANGE_KIND_UNSPECIFIED
                || change.getKind() == ChangeKind.CHANGE_KIND_APPEND;
    }

    public static boolean isMarker(Change change) {
        return change.getKind() == ChangeKind.CHANGE_KIND_READ;
    }

    public static boolean isOfRoom(Change change) {
        return change.getKind() == ChangeKind.CHANGE_KIND_ROOM;
    }

    public static boolean isReaction(ChangeKind kind) {
        return kind == ChangeKind.CHANGE_KIND_REACT || kind == ChangeKind.CHANGE_KIND_UNREACT;
    }

    /** Whether only the author or a moderator may send it. */
    public static boolean needsAuthor(ChangeKind kind) {
        return isRevision(kind) || kind == ChangeKind.CHANGE_KIND_DELETE;
    }

    /** Whether it is a moderator's removal of a reaction for all users. */
    public static boolean clearsReaction(Change change) {
        return change.getKind() == ChangeKind.CHANGE_KIND_UNREACT && change.getModerator();
    }

    public static boolean isKnown(ChangeKind kind) {
        return kind != ChangeKind.CHANGE_KIND_UNSPECIFIED && kind != ChangeKind.UNRECOGNIZED;
    }

    public static String word(ChangeKind kind) {
        return isKnown(kind) ? kind.name().substring(PREFIX.length()).toLowerCase(Locale.ROOT) : "unknown";
    }

    public static Optional<ChangeKind> parse(String word) {
        return Arrays.stream(ChangeKind.values())
                .filter(kind -> isKnown(kind) && word(kind).equals(word))
                .findAny();
    }
}
