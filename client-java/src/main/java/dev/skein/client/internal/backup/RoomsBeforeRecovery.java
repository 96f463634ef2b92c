package dev.skein.client.internal.backup;

import dev.skein.proto.client.v1.RoomRole;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The rooms of the history before a lossy recovery. The later history may only take access away: its joins and roles
 * concern other messages, and it may lack bans that the recovery lost. The heap holds one room's participants.
 */
final class RoomsBeforeRecovery {

    private RoomsBeforeRecovery() {}

    /** Passes on the old epoch's records of each room, with the later epoch's restrictions. */
    static void forEach(EpochChange change, Consumer<ChannelState> target) {
        try (ChannelCursor before = ChannelCursor.withParticipants(change.before());
                ChannelCursor after = ChannelCursor.withParticipants(change.after())) {
            change.forEachKeptSerial((old, kept) -> {
                if (old.hasRoom()) {
                    // A room whose creation was lost has only its name in common with a later one.
                    List<ChannelState> later = kept == 0 ? List.of() : after.find(old.getChannelBytes());
                    restrict(before.find(old.getChannelBytes()), later, kept, target);
                }
            });
        }
    }

    private static void restrict(
            List<ChannelState> old, List<ChannelState> later, long kept, Consumer<ChannelState> target) {
        Map<String, ParticipantRecord> laterUsers = new HashMap<>();
        later.forEach(part -> part.getParticipantsList().forEach(each -> laterUsers.put(each.getUser(), each)));
        ChannelState room =
                ChannelState.newBuilder().setChannel(old.get(0).getChannel()).build();
        target.accept(
                room.toBuilder().setRoom(settings(old.get(0).getRoom(), later)).build());
        for (ChannelState part : old) {
            ChannelState.Builder restricted = room.toBuilder();
            for (ParticipantRecord each : part.getParticipantsList()) {
                ParticipantRecord now = Optional.ofNullable(laterUsers.remove(each.getUser()))
                        .orElse(ParticipantRecord.getDefaultInstance());
                participant(each, now, kept).ifPresent(restricted::addParticipants);
            }
            target.accept(restricted.build());
        }
        laterUsers.values().stream()
                .flatMap(each -> excluded(each).stream())
                .sorted(Comparator.comparing(ParticipantRecord::getUser))
                .forEach(each ->
                        target.accept(room.toBuilder().addParticipants(each).build()));
    }

    private static RoomRecord settings(RoomRecord old, List<ChannelState> later) {
        if (later.isEmpty() || !later.get(0).hasRoom()) {
            return old;
        }
        RoomRecord now = later.get(0).getRoom();
        return old.toBuilder()
                .setOpen(old.getOpen() && now.getOpen())
                .setHideHistory(old.getHideHistory() || now.getHideHistory())
                .build();
    }

    /** @param now the default instance if the later epoch has no record */
    private static Optional<ParticipantRecord> participant(ParticipantRecord old, ParticipantRecord now, long kept) {
        ParticipantRecord.Builder both = old.toBuilder()
                .setMutedUntilMs(Math.max(old.getMutedUntilMs(), now.getMutedUntilMs()))
                .setBanned(old.getBanned() || now.getBanned())
                .setStaysOut(old.getStaysOut() || now.getStaysOut());
        // The later epoch never had a participant whose join was lost, so it has not removed them either.
        if (old.getJoinedSerial() <= kept) {
            both.setRoleValue(Math.min(old.getRoleValue(), now.getRoleValue()));
        }
        return both.getBanned() || both.getRole() == RoomRole.ROOM_ROLE_UNSPECIFIED
                ? excluded(both.build())
                : Optional.of(both.build());
    }

    /** What a room must keep of a user who does not take part. */
    private static Optional<ParticipantRecord> excluded(ParticipantRecord user) {
        return user.getBanned() || user.getStaysOut() || user.getMutedUntilMs() != 0
                ? Optional.of(ParticipantRecord.newBuilder()
                        .setUser(user.getUser())
                        .setBanned(user.getBanned())
                        .setStaysOut(user.getStaysOut())
                        .setMutedUntilMs(user.getMutedUntilMs())
                        .build())
                : Optional.empty();
    }
}
