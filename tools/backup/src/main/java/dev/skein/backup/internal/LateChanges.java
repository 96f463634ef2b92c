package dev.skein.backup.internal;

import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.RoomChanges;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The changes of a source shard after its settled file. A restore that undoes removals takes gaps and rooms from that
 * file, so it must itself apply the changes between the file and the restored time. Empty for any other restore.
 */
final class LateChanges {

    private record Place(String channel, long serial) {}

    private record Reaction(String channel, long target, String name) {}

    private record Participant(String channel, String user) {}

    private final Set<Place> deleted = new HashSet<>();
    private final Set<Place> deletedAfterwards = new HashSet<>();

    /** The serial of the last change that removed a reaction for all users. */
    private final Map<Reaction, Long> cleared = new HashMap<>();

    /** By room, each setting that was set, with its last value. */
    private final Map<String, RoomChange> settings = new HashMap<>();

    /** By room, the author and time of the last of those descriptions. */
    private final Map<String, RoomRecord> describers = new HashMap<>();

    /** The serial at which each was last deleted. */
    private final Map<String, Long> deletedRooms = new HashMap<>();

    private final Set<String> created = new HashSet<>();

    /** The rooms whose deletion is undone. Who took part at the restored time is unknown, so nobody does. */
    private final Set<String> revived = new HashSet<>();

    private final Set<Participant> participants = new HashSet<>();

    /** The last settled serial of each room that lacks later messages, which may have changed it before the time. */
    private final Map<String, Long> incomplete = new HashMap<>();

    private final Map<String, Copied> copied = new HashMap<>();

    /** A channel's messages in the last file. */
    private static final class Copied {
        long untilThen;
        long firstLater = Long.MAX_VALUE;
    }

    LateChanges(RestorePlan.Shard plan, long untilMillis, RestoreLosses losses) {
        if (plan.undoesRemovals()) {
            ShardFile.forEachRun(List.of(plan.last()), run -> {
                Copied channel = copied.computeIfAbsent(run.getChannel(), name -> new Copied());
                if (run.getTimeMs() <= untilMillis) {
                    channel.untilThen += run.getBodiesCount();
                } else {
                    channel.firstLater = Math.min(channel.firstLater, run.getFirstSerial());
                }
                for (int i = 0; i < run.getBodiesCount(); i++) {
                    MessageBody body = MessageBody.parseFrom(run.getBodies(i));
                    if (run.getTimeMs() <= untilMillis) {
                        add(run.getChannel(), run.getFirstSerial() + i, body);
                        noteDescriber(run.getChannel(), body, run.getTimeMs());
                    } else if (body.getChange().getKind() == ChangeKind.CHANGE_KIND_DELETE
                            && !body.getChange().getEvenIfGone()) {
                        deletedAfterwards.add(
                                new Place(run.getChannel(), body.getChange().getTarget()));
                    } else if (isKeptAfterwards(run.getChannel(), body)) {
                        losses.participantsNotUndone.add(run.getChannel(), 1);
                    }
                }
            });
            findIncompleteRooms(plan, losses);
            // The settled file says nothing about a room that was deleted since.
            deletedRooms.keySet().forEach(channel -> incomplete.put(channel, 0L));
        }
    }

    /** No higher serial of the channel lies before the restored time. */
    long lastPossibleSerial(String channel) {
        return copied.getOrDefault(channel, new Copied()).firstLater - 1;
    }

    boolean removesMessages() {
        return !deleted.isEmpty() || !cleared.isEmpty() || !deletedRooms.isEmpty();
    }

    /** Whether a change before the restored time has removed this message. */
    boolean removes(String channel, long serial, Change change) {
        return deleted.contains(new Place(channel, serial))
                || serial < deletedRooms.getOrDefault(channel, 0L)
                || (ChangeKinds.isReaction(change.getKind())
                        && serial
                                < cleared.getOrDefault(
                                        new Reaction(channel, change.getTarget(), change.getReaction()), 0L));
    }

    /** Whether a change after the restored time has deleted this message. */
    boolean isDeletedAfterwards(String channel, long serial) {
        return deletedAfterwards.contains(new Place(channel, serial));
    }

    boolean hasIncompleteRooms() {
        return !incomplete.isEmpty();
    }

    /** Whether a room's settings come from the last file. */
    boolean keepsLaterSettings(String channel) {
        return isIncomplete(channel) && !revived.contains(channel);
    }

    private boolean isIncomplete(String channel) {
        return incomplete.containsKey(channel);
    }

    /** A room with the settings that it was given before the restored time, if all of those are known. */
    RoomRecord withSettings(String channel, RoomRecord room) {
        if (revived.contains(channel)) {
            return room.toBuilder().clearOpen().build();
        }
        RoomChange set = settings.get(channel);
        if (set == null || isIncomplete(channel)) {
            return room;
        }
        RoomRecord describer = set.hasDescription() ? describers.getOrDefault(channel, room) : room;
        return room.toBuilder()
                .setDescribedBy(describer.getDescribedBy())
                .setDescribedMs(describer.getDescribedMs())
                .setOpen(set.hasOpen() ? set.getOpen() : room.getOpen())
                .setHideHistory(set.hasHideHistory() ? set.getHideHistory() : room.getHideHistory())
                .setDescription(set.hasDescription() ? set.getDescription() : room.getDescription())
                .setSlowModeMs(set.hasSlowModeMs() ? set.getSlowModeMs() : room.getSlowModeMs())
                .setModeratorsOnly(set.hasModeratorsOnly() ? set.getModeratorsOnly() : room.getModeratorsOnly())
                .build();
    }

    boolean changesParticipant(String channel, String user) {
        return incomplete.containsKey(channel) || participants.contains(new Participant(channel, user));
    }

    /** What applies of a record of the last file. In an incomplete room, nobody joins by a change that is unknown. */
    Optional<ParticipantRecord> applying(String channel, ParticipantRecord later) {
        if (participants.contains(new Participant(channel, later.getUser()))
                || later.getJoinedSerial() <= incomplete.getOrDefault(channel, -1L)) {
            return Optional.of(later);
        }
        return isIncomplete(channel) && later.getMutedUntilMs() != 0
                ? Optional.of(ParticipantRecord.newBuilder()
                        .setUser(later.getUser())
                        .setMutedUntilMs(later.getMutedUntilMs())
                        .build())
                : Optional.empty();
    }

    /** Whether a change after the restored time concerns a participant whose record comes from the last file. */
    private boolean isKeptAfterwards(String channel, MessageBody body) {
        RoomAction action = body.getChange().getRoom().getAction();
        return ChangeKinds.isOfRoom(body.getChange())
                && action != RoomAction.ROOM_ACTION_UPDATE
                && !RoomChanges.isPin(action)
                && !RoomChanges.isPersonal(action)
                && (created.contains(channel)
                        || participants.contains(new Participant(channel, RoomChanges.subject(body))));
    }

    private void findIncompleteRooms(RestorePlan.Shard plan, RestoreLosses losses) {
        try (ChannelCursor settled = new ChannelCursor(plan.settled())) {
            plan.last().forEachChannel(room -> {
                List<ChannelState> before = room.hasRoom() ? settled.find(room.getChannelBytes()) : List.of();
                if (!before.isEmpty() && before.get(0).hasRoom()) {
                    Copied found = copied.getOrDefault(room.getChannel(), new Copied());
                    long assigned = Math.min(room.getLastSerial(), found.firstLater - 1)
                            - before.get(0).getLastSerial();
                    if (room.getRoom().getDeletedSerial()
                                    > before.get(0).getRoom().getDeletedSerial()
                            && !deletedRooms.containsKey(room.getChannel())) {
                        revived.add(room.getChannel());
                        incomplete.put(room.getChannel(), 0L);
                        losses.roomsRevived.add(room.getChannel(), 1);
                    } else if (assigned > found.untilThen) {
                        incomplete.put(room.getChannel(), before.get(0).getLastSerial());
                        losses.roomsNotUndone.add(room.getChannel(), 1);
                    }
                }
            });
        }
    }

    private void add(String channel, long serial, MessageBody body) {
        Change change = body.getChange();
        if (change.getKind() == ChangeKind.CHANGE_KIND_DELETE) {
            deleted.add(new Place(channel, change.getTarget()));
        } else if (ChangeKinds.clearsReaction(change)) {
            cleared.put(new Reaction(channel, change.getTarget(), change.getReaction()), serial);
        } else if (change.getRoom().getAction() == RoomAction.ROOM_ACTION_DELETE) {
            deletedRooms.put(channel, serial);
        } else if (ChangeKinds.isOfRoom(change)) {
            addRoomChange(channel, body);
        }
    }

    private void noteDescriber(String channel, MessageBody body, long timeMillis) {
        RoomChange change = body.getChange().getRoom();
        if (!change.getDescription().isEmpty()) {
            describers.put(
                    channel,
                    RoomRecord.newBuilder()
                            .setDescribedBy(Authors.user(body))
                            .setDescribedMs(timeMillis)
                            .build());
        } else if (change.hasDescription() || change.getAction() == RoomAction.ROOM_ACTION_CREATE) {
            describers.put(channel, RoomRecord.getDefaultInstance());
        }
    }

    private void addRoomChange(String channel, MessageBody body) {
        RoomChange change = body.getChange().getRoom();
        RoomAction action = change.getAction();
        if (action == RoomAction.ROOM_ACTION_CREATE) {
            created.add(channel);
            settings.put(
                    channel,
                    change.toBuilder()
                            .setOpen(change.getOpen())
                            .setHideHistory(change.getHideHistory())
                            .setSlowModeMs(change.getSlowModeMs())
                            .setModeratorsOnly(change.getModeratorsOnly())
                            .setDescription(change.getDescription())
                            .build());
        }
        if (action == RoomAction.ROOM_ACTION_UPDATE) {
            settings.merge(
                    channel,
                    change,
                    (earlier, later) -> earlier.toBuilder().mergeFrom(later).build());
        } else if (!RoomChanges.isPersonal(action) && !RoomChanges.isPin(action)) {
            participants.add(new Participant(channel, RoomChanges.subject(body)));
        }
        if (action == RoomAction.ROOM_ACTION_OPEN_DIRECT || action == RoomAction.ROOM_ACTION_HAND_OVER) {
            participants.add(new Participant(channel, Authors.user(body)));
        }
    }
}
