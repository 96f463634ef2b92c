package dev.skein.server.access;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.Errors;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides in whose name a {@link Caller} may act in a namespace with changes, and which changes it may send. A method
 * whose name starts with {@code may} returns null, or why not. Used on the caller's loop.
 */
public record ChangeRights(Caller caller) {

    /** What a message with this field, which may be unset, needs on its channel. */
    public static Permission permission(Change change) {
        return ChangeKinds.isMarker(change) ? Permission.PERMISSION_HISTORY : Permission.PERMISSION_PUBLISH;
    }

    /** The user that a request means: the one that it names, or else the caller unless that is a service. */
    public String user(String named) {
        return named.isEmpty() && !isService() ? caller.user() : named;
    }

    /** Checks a read of channels for a named user, or for none. It counts towards the quota. */
    public @Nullable Error mayRead(List<String> channels, String named) {
        Error denied = mayActAs(named);
        return denied == null ? caller.mayRead(channels) : denied;
    }

    /** The same for unread counts. It refuses single channels in the read, and returns an error only if none is left. */
    public @Nullable Error mayCount(PartialRead<Error> read, String named) {
        if (read.remaining().size() <= Limits.UNREAD_CHANNELS_MAX) {
            read.check(channel -> caller.may(Permission.PERMISSION_HISTORY, channel));
        }
        return read.failure() == null ? mayRead(read.remaining(), named) : read.failure();
    }

    /** Checks a read of a user's rooms in a namespace. It counts towards the quota. */
    public @Nullable Error mayList(String namespace, String named) {
        Error denied = mayHaveRooms(namespace);
        return denied == null ? mayRead(List.of(), named) : denied;
    }

    /** The same for a read that covers all rooms with a prefix, about none of which a hook can be asked. */
    public @Nullable Error mayCover(String namespace, String prefix, String named) {
        Error denied = mayList(namespace, named);
        return denied == null ? caller.rights().mayReadAll(namespace + ":" + prefix + "*") : denied;
    }

    /** The same without the quota. A guest has no list. */
    public @Nullable Error mayHaveRooms(String namespace) {
        return isService() || !caller.user().isEmpty()
                ? caller.mayKnow(namespace)
                : Errors.of(
                        Reason.REASON_PERMISSION_DENIED, Checks.text("user", "none", "a signed-in one, to list rooms"));
    }

    /** Checks the user that a request names, which may be none. */
    public @Nullable Error mayActAs(String named) {
        return named.isEmpty() || isService() || named.equals(caller.user()) ? null : foreign(named);
    }

    /** Checks what a change needs besides its {@link #permission}. The field may be unset. */
    public @Nullable Error mayChange(String channel, Change change) {
        if (change.getKind() == ChangeKind.CHANGE_KIND_UNSPECIFIED) {
            return null;
        }
        if (caller.user().isEmpty()) {
            return guest();
        }
        // A service can name any author, so each of its deletions is a moderator's.
        boolean moderates = change.getModerator()
                || (isService()
                        && (change.getKind() == ChangeKind.CHANGE_KIND_DELETE
                                || change.getRoom().getAction() == RoomAction.ROOM_ACTION_DELETE));
        return moderates && !caller.rights().hasRole(channel)
                ? caller.may(Permission.PERMISSION_DELETE, channel)
                : null;
    }

    /** Guests cannot be told apart, so none of them owns a message. */
    public static Error guest() {
        return Errors.of(Reason.REASON_PERMISSION_DENIED, Checks.text("user", "none", "a signed-in user for a change"));
    }

    /** The same for a whole message. {@link PublishPermit} adds a user's name afterwards. */
    @Nullable
    Error maySend(String channel, MessageBody message) {

        Error denied = mayActAs(message.getUser());
        if (denied == null && message.getTimeMs() != 0) {
            denied = isService()
                    ? caller.may(Permission.PERMISSION_IMPORT, channel)
                    : Errors.of(Reason.REASON_PERMISSION_DENIED, Checks.text("time", "set", "none from a user"));
        }
        return denied == null ? mayChange(channel, message.getChange()) : denied;
    }

    boolean isService() {
        return !caller.rights().isUser();
    }

    private Error foreign(String named) {
        return Errors.of(
                Reason.REASON_PERMISSION_DENIED,
                Checks.text(
                        "user",
                        Printable.excerpt(named),
                        "the token's subject; only an API key or a service's token may act for others"));
    }
}
