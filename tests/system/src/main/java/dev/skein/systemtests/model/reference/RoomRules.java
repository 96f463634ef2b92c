package dev.skein.systemtests.model.reference;

import static dev.skein.client.RoomChange.Action.BAN;
import static dev.skein.client.RoomChange.Action.CREATE;
import static dev.skein.client.RoomChange.Action.JOIN;
import static dev.skein.client.RoomChange.Action.LEAVE;
import static dev.skein.client.RoomChange.Action.MARK_UNREAD;
import static dev.skein.client.RoomChange.Action.OPEN_DIRECT;
import static dev.skein.client.RoomChange.Action.UNBAN;

import dev.skein.client.Change;
import dev.skein.client.Reason;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomRole;
import dev.skein.wire.RoomChanges;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Which writes a room refuses. Where several reasons apply, any of them is right, but an outsider is told only that
 * they are one.
 *
 * @param name of the channel, without its namespace
 * @param byUser whether its author's role counts: it comes with their token, or it is a room change
 */
public record RoomRules(ChannelModel channel, String name, Item item, boolean byUser) {

    private static final Set<RoomChange.Action> NEED_NO_ROOM = Set.of(CREATE, OPEN_DIRECT);
    private static final Set<RoomChange.Action> OF_THE_AUTHOR = Set.of(JOIN, LEAVE, MARK_UNREAD);

    /** Empty if the write is accepted. */
    public Set<Reason> refusals() {
        Optional<RoomChange> change = item.roomChange();
        boolean needsNoRoom =
                change.map(RoomChange::action).filter(NEED_NO_ROOM::contains).isPresent();
        boolean joins = change.filter(each -> each.action() == JOIN).isPresent()
                && settings().open();
        if (byUser && role() == RoomRole.NONE && !needsNoRoom && !joins) {
            return EnumSet.of(Reason.NOT_PARTICIPANT);
        }
        Set<Reason> reasons = EnumSet.noneOf(Reason.class);
        if (change.filter(this::conflicts).isPresent()) {
            reasons.add(Reason.ROOM_CONFLICT);
        }
        if (byUser && !needsNoRoom && !change.map(this::mayManage).orElseGet(this::mayWrite)) {
            reasons.add(Reason.PERMISSION_DENIED);
        }
        if (byUser && !needsNoRoom && room().isMuted(item.user()) && !passesMute()) {
            reasons.add(Reason.MUTED);
        }
        return reasons;
    }

    private boolean conflicts(RoomChange change) {
        String user = change.user().isEmpty() ? item.user() : change.user();
        if (room().settings().isEmpty() && !NEED_NO_ROOM.contains(change.action())) {
            return true;
        }
        boolean direct = name.equals(RoomModel.DIRECT);
        boolean absent = room().role(user) == RoomRole.NONE;
        return switch (change.action()) {
            case CREATE -> direct || isTaken(change);
            case OPEN_DIRECT -> !direct || !isPair(user) || room().banned().contains(item.user());
            case UPDATE -> direct && isOfOwners(change);
            case ADD, JOIN -> direct || room().banned().contains(user);
            case SET_ROLE -> direct || absent;
            case MUTE -> absent && !change.mute().isZero();
            case MARK_UNREAD -> absent;
            case BAN, UNBAN -> byUser && direct && !isPair(user);
            default -> false;
        };
    }

    /** An owner who is alone may repeat a creation. A user cannot take a channel that has had messages. */
    private boolean isTaken(RoomChange creation) {
        if (room().settings().isEmpty()) {
            return byUser && channel.lastSerial() > 0;
        }
        return !settings().equals(RoomModel.Settings.PRIVATE.with(creation))
                || role() != RoomRole.OWNER
                || room().seats().size() > 1;
    }

    private boolean mayManage(RoomChange change) {
        RoomRole other = room().role(change.user());
        boolean outranks = role().compareTo(other) > 0;
        return switch (change.action()) {
            case UPDATE -> settings().direct() || isAtLeast(isOfOwners(change) ? RoomRole.OWNER : RoomRole.MODERATOR);
            case ADD ->
                change.role().compareTo(RoomRole.MEMBER) > 0
                        ? isAtLeast(RoomRole.OWNER)
                        : settings().open() || isAtLeast(RoomRole.MODERATOR);
            case SET_ROLE ->
                change.user().equals(item.user())
                        ? isAtLeast(change.role())
                        : isAtLeast(RoomRole.OWNER) && (outranks || other == change.role());
            case REMOVE, MUTE, BAN, UNBAN -> blocks(change) || (isAtLeast(RoomRole.MODERATOR) && outranks);
            default -> OF_THE_AUTHOR.contains(change.action());
        };
    }

    private boolean mayWrite() {
        return (item.target() == 0 || room().shows(item.user(), item.target()))
                && (!item.isByModerator() || isAtLeast(RoomRole.MODERATOR));
    }

    /** A muted user may still read, leave, block, and take back what they wrote. */
    private boolean passesMute() {
        return item.roomChange()
                .map(change -> OF_THE_AUTHOR.contains(change.action()) || blocks(change))
                .orElse(item.is(Change.Kind.READ, Change.Kind.DELETE, Change.Kind.UNREACT));
    }

    /** In a direct conversation, each user may ban the other. */
    private boolean blocks(RoomChange change) {
        return settings().direct() && (change.action() == BAN || change.action() == UNBAN);
    }

    private boolean isPair(String other) {
        return RoomChanges.directName(item.user(), other).equals(name);
    }

    private static boolean isOfOwners(RoomChange update) {
        return update.open().isPresent() || update.hideHistory().isPresent();
    }

    private boolean isAtLeast(RoomRole needed) {
        return role().compareTo(needed) >= 0;
    }

    private RoomRole role() {
        return room().role(item.user());
    }

    private RoomModel.Settings settings() {
        return room().settings().orElse(RoomModel.Settings.PRIVATE);
    }

    private RoomModel room() {
        return channel.room();
    }
}
