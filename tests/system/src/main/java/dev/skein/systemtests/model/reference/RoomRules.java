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
 * @param direct the conversation of the first two users, where they block each other
 */
public record RoomRules(ChannelModel channel, String name, Item item, boolean byUser, RoomModel direct) {

    private static final Set<RoomChange.Action> NEED_NO_ROOM = Set.of(CREATE, OPEN_DIRECT);
    private static final Set<RoomChange.Action> OF_THE_AUTHOR =
            Set.of(JOIN, LEAVE, MARK_UNREAD, RoomChange.Action.PREFER);

    /** Empty if the write is accepted. */
    public Set<Reason> refusals() {
        Optional<RoomChange> change = item.roomChange();
        boolean needsNoRoom = change.filter(each -> NEED_NO_ROOM.contains(each.action()) || blocks(each))
                .isPresent();
        boolean joins = change.filter(each -> each.action() == JOIN).isPresent()
                && settings().open();
        Set<Reason> reasons = EnumSet.noneOf(Reason.class);
        if (byUser && change.filter(this::addsABlocker).isPresent()) {
            return EnumSet.of(Reason.ROOM_CONFLICT);
        }
        if (byUser && role() == RoomRole.NONE && !needsNoRoom && !joins) {
            return EnumSet.of(Reason.NOT_PARTICIPANT);
        }
        if (change.map(this::conflicts).orElseGet(this::hasNoListener)) {
            reasons.add(Reason.ROOM_CONFLICT);
        }
        if (change.filter(each -> each.action() == RoomChange.Action.PIN && !channel.hasMessage(each.message()))
                .isPresent()) {
            reasons.add(Reason.TARGET_NOT_FOUND);
        }
        if (byUser && !needsNoRoom && !change.map(this::mayManage).orElseGet(this::mayWrite)) {
            reasons.add(Reason.PERMISSION_DENIED);
        }
        if (byUser
                && !needsNoRoom
                && (room().isMuted(item.user()) || room().banned().contains(item.user()))
                && !joins
                && !passesMute()) {
            reasons.add(Reason.MUTED);
        }
        return reasons;
    }

    private boolean conflicts(RoomChange change) {
        String user = change.user().isEmpty() ? item.user() : change.user();
        if (room().settings().isEmpty()
                && !NEED_NO_ROOM.contains(change.action())
                && !(blocks(change) && change.action() == BAN)) {
            return true;
        }
        boolean isDirect = name.equals(RoomModel.DIRECT);
        boolean absent = room().role(user) == RoomRole.NONE;
        return switch (change.action()) {
            case CREATE -> isDirect || isTaken(change);
            case OPEN_DIRECT -> !isDirect || !isPair(user);
            case UPDATE ->
                isDirect
                        && (isOfOwners(change)
                                || change.settings().moderatorsOnly().isPresent());
            case ADD, JOIN ->
                isDirect || room().banned().contains(user) || (!user.equals(item.user()) && room().staysOut(user));
            case LEAVE ->
                (isDirect && change.own().stayOut())
                        || (isLastOwner() && room().seats().size() > 1);
            case SET_ROLE ->
                isDirect || absent || (user.equals(item.user()) && change.role() != RoomRole.OWNER && isLastOwner());
            case HAND_OVER -> isDirect || absent || user.equals(item.user());
            case MUTE -> absent && !change.mute().isZero();
            case MARK_UNREAD, PREFER -> absent;
            case BAN, UNBAN -> byUser && isDirect && !isPair(user);
            default -> false;
        };
    }

    private boolean isLastOwner() {
        return role() == RoomRole.OWNER
                && room().seats().values().stream()
                                .filter(seat -> seat.role() == RoomRole.OWNER)
                                .count()
                        == 1;
    }

    private boolean addsABlocker(RoomChange change) {
        return change.action() == RoomChange.Action.ADD
                && RoomChanges.directName(item.user(), change.user()).equals(RoomModel.DIRECT)
                && direct.banned().contains(item.user());
    }

    /** A direct message needs the other user, unless they have only left. */
    private boolean hasNoListener() {
        return byUser
                && item.change().isEmpty()
                && settings().direct()
                && room().known().size() < 2;
    }

    /** An owner who is alone may repeat a creation. A user cannot take a channel that has had messages. */
    private boolean isTaken(RoomChange creation) {
        if (room().settings().isEmpty()) {
            return byUser && channel.lastSerial() > room().deletedSerial;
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
            case REMOVE, MUTE, BAN, UNBAN -> isAtLeast(RoomRole.MODERATOR) && outranks;
            case DELETE, HAND_OVER -> isAtLeast(RoomRole.OWNER);
            case PIN, UNPIN ->
                room().shows(item.user(), change.message()) && (settings().direct() || isAtLeast(RoomRole.MODERATOR));
            default -> OF_THE_AUTHOR.contains(change.action());
        };
    }

    private boolean mayWrite() {
        long named = Math.max(item.target(), item.thread());
        boolean moderates = item.isByModerator()
                || (item.hasPayload()
                        && (settings().moderatorsOnly() || item.mentions().everybody()));
        return (named == 0 || room().shows(item.user(), named)) && (!moderates || isAtLeast(RoomRole.MODERATOR));
    }

    /** A muted or blocked user may still read, hand over, leave, and take back what they wrote. */
    private boolean passesMute() {
        return item.roomChange()
                .map(change ->
                        OF_THE_AUTHOR.contains(change.action()) || change.action() == RoomChange.Action.HAND_OVER)
                .orElse(item.is(Change.Kind.READ, Change.Kind.DELETE, Change.Kind.UNREACT));
    }

    /** In a direct conversation, each user may ban the other. */
    private boolean blocks(RoomChange change) {
        return name.equals(RoomModel.DIRECT) && (change.action() == BAN || change.action() == UNBAN);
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
