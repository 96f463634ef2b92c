package dev.skein.backup.internal;

import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.RoomRole;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.RoomChanges;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The rooms of the history before a lossy recovery. A later history may only take access away: its joins and roles
 * concern other messages. It also lacks the changes that were lost, so its record of a user counts only if one of its
 * own messages has changed that, or may have. The heap holds those changes, a few serials for each room of the
 * shard, and one room's participants.
 */
final class RoomsBeforeRecovery implements AutoCloseable {

    /** What a later history has copied of one channel since the recovery. */
    private static final class Since {
        final Set<String> users = new HashSet<>();

        /** Those of the users whose role a change has set or ended. */
        final Set<String> roles = new HashSet<>();

        boolean settings;
        long messages;
    }

    private final ChannelCursor rooms;
    private final Map<String, Since> since = new HashMap<>();

    /** By old room, the last of its serials that the recovery has certainly kept, and the last that it may have. */
    private final Map<String, Long> shared = new HashMap<>();

    private final Map<String, Long> kept = new HashMap<>();

    private RoomsBeforeRecovery(EpochChange change) {
        change.forEachSharedSerial((old, serial) -> remember(old, serial, shared));
        change.forEachKeptSerial((old, serial) -> remember(old, serial, kept));
        ShardFile.forEachRun(change.later(), run -> {
            long last = shared.getOrDefault(run.getChannel(), Long.MAX_VALUE);
            for (int i = 0; i < run.getBodiesCount(); i++) {
                if (run.getFirstSerial() + i > last) {
                    add(
                            MessageBody.parseFrom(run.getBodies(i)),
                            since.computeIfAbsent(run.getChannel(), name -> new Since()));
                }
            }
        });
        rooms = ChannelCursor.withParticipants(change.after());
    }

    /** Passes on the records of each room in a file, with the restrictions of the later histories. */
    static void forEach(
            ShardFile file, List<EpochChange> changes, RestoreLosses losses, Consumer<ChannelState> target) {
        List<RoomsBeforeRecovery> later = new ArrayList<>();
        try (ChannelCursor before = ChannelCursor.withParticipants(file)) {
            changes.forEach(change -> later.add(new RoomsBeforeRecovery(change)));
            file.forEachChannel(old -> {
                if (old.hasRoom()) {
                    RoomRecord.Builder room = old.getRoom().toBuilder();
                    Map<String, ParticipantRecord> users = participants(before.find(old.getChannelBytes()));
                    boolean hadOwner = hasOwner(users);
                    later.forEach(history -> history.restrict(old, room, users, losses));
                    losses.roomsWithoutOwner.add(old.getChannel(), hadOwner && !hasOwner(users) ? 1 : 0);
                    ChannelState part = ChannelState.newBuilder()
                            .setChannel(old.getChannel())
                            .build();
                    target.accept(part.toBuilder().setRoom(room).build());
                    users.values()
                            .forEach(user -> target.accept(
                                    part.toBuilder().addParticipants(user).build()));
                }
            });
        } finally {
            later.forEach(RoomsBeforeRecovery::close);
        }
    }

    @Override
    public void close() {
        rooms.close();
    }

    private static void remember(ChannelState old, long serial, Map<String, Long> serials) {
        if (old.hasRoom()) {
            serials.put(old.getChannel(), serial);
        }
    }

    private static void add(MessageBody body, Since channel) {
        channel.messages++;
        RoomAction action = body.getChange().getRoom().getAction();
        if (action == RoomAction.ROOM_ACTION_UPDATE) {
            channel.settings = true;
        } else if (ChangeKinds.isOfRoom(body.getChange()) && action != RoomAction.ROOM_ACTION_MARK_UNREAD) {
            channel.users.add(RoomChanges.subject(body));
            if (action != RoomAction.ROOM_ACTION_MUTE && action != RoomAction.ROOM_ACTION_UNBAN) {
                channel.roles.add(RoomChanges.subject(body));
            }
        }
    }

    private void restrict(
            ChannelState old, RoomRecord.Builder room, Map<String, ParticipantRecord> users, RestoreLosses losses) {
        String name = old.getChannel();
        List<ChannelState> later = rooms.find(old.getChannelBytes());
        long lastKept = kept.getOrDefault(name, 0L);
        if (later.isEmpty() || !later.get(0).hasRoom()) {
            return;
        }
        // If its creation was lost, a room has only its name in common with a later one. That identifies a direct one.
        if (lastKept == 0 && !room.getDirect()) {
            losses.roomsCreatedAgain.add(name, 1);
            return;
        }
        Since changed = since.getOrDefault(name, new Since());
        boolean incomplete = changed.messages < later.get(0).getLastSerial() - shared.getOrDefault(name, 0L);
        RoomRecord now = later.get(0).getRoom();
        boolean wasOpen = room.getOpen();
        if (changed.settings || incomplete) {
            room.setOpen(wasOpen && now.getOpen()).setHideHistory(room.getHideHistory() || now.getHideHistory());
        }
        boolean differs = wasOpen != room.getOpen();
        Map<String, ParticipantRecord> laterUsers = participants(later);
        Set<String> names = new HashSet<>(incomplete ? users.keySet() : changed.users);
        names.addAll(incomplete ? laterUsers.keySet() : Set.of());
        for (String user : names) {
            ParticipantRecord none =
                    ParticipantRecord.newBuilder().setUser(user).build();
            ParticipantRecord then = users.getOrDefault(user, none);
            ParticipantRecord laterRecord = laterUsers.getOrDefault(user, none);
            // A later history does not list a user whose join was lost, although it has not removed them.
            boolean roleCounts = changed.roles.contains(user) || (incomplete && then.getJoinedSerial() <= lastKept);
            users.compute(
                    user, (key, _) -> restricted(then, laterRecord, roleCounts).orElse(null));
            differs |= !changed.users.contains(user) && !then.equals(laterRecord);
        }
        losses.roomsAcrossRecovery.add(name, incomplete && differs ? 1 : 0);
        keepAnOwner(users, laterUsers);
    }

    /** After a later handover, the earlier owner has left. Their successors take over, if they are participants. */
    private static void keepAnOwner(Map<String, ParticipantRecord> users, Map<String, ParticipantRecord> later) {
        if (!hasOwner(users)) {
            users.replaceAll((name, user) -> user.getRole() != RoomRole.ROOM_ROLE_UNSPECIFIED
                            && later.getOrDefault(name, user).getRole() == RoomRole.ROOM_ROLE_OWNER
                    ? user.toBuilder().setRole(RoomRole.ROOM_ROLE_OWNER).build()
                    : user);
        }
    }

    private static boolean hasOwner(Map<String, ParticipantRecord> users) {
        return users.values().stream().anyMatch(user -> user.getRole() == RoomRole.ROOM_ROLE_OWNER);
    }

    private static Map<String, ParticipantRecord> participants(List<ChannelState> records) {
        Map<String, ParticipantRecord> users = new TreeMap<>();
        records.forEach(part -> part.getParticipantsList().forEach(each -> users.put(each.getUser(), each)));
        return users;
    }

    /** Empty if the room need not remember the user. */
    private static Optional<ParticipantRecord> restricted(
            ParticipantRecord old, ParticipantRecord later, boolean roleCounts) {
        ParticipantRecord limits = ParticipantRecord.newBuilder()
                .setUser(old.getUser())
                .setMutedUntilMs(Math.max(old.getMutedUntilMs(), later.getMutedUntilMs()))
                .setBanned(old.getBanned() || later.getBanned())
                .setStaysOut(old.getStaysOut() || later.getStaysOut())
                .build();
        int role = roleCounts ? Math.min(old.getRoleValue(), later.getRoleValue()) : old.getRoleValue();
        if (!limits.getBanned() && role != RoomRole.ROOM_ROLE_UNSPECIFIED_VALUE) {
            return Optional.of(
                    old.toBuilder().mergeFrom(limits).setRoleValue(role).build());
        }
        return Optional.of(limits)
                .filter(user -> user.getBanned() || user.getStaysOut() || user.getMutedUntilMs() != 0);
    }
}
