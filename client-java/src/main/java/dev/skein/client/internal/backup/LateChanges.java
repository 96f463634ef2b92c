package dev.skein.client.internal.backup;

import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.RoomChanges;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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

    private final Set<String> rooms = new HashSet<>();
    private final Set<Participant> participants = new HashSet<>();

    /** The last settled serial of each room that lacks later messages, which may have changed it before the time. */
    private final Map<String, Long> incomplete = new HashMap<>();

    /** A channel's messages in the last file. */
    private static final class Copied {
        long untilThen;
        long firstLater = Long.MAX_VALUE;
    }

    LateChanges(RestorePlan.Shard plan, long untilMillis, RestoreLosses losses) {
        if (plan.undoesRemovals()) {
            Map<String, Copied> copied = new HashMap<>();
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
                    } else if (body.getChange().getKind() == ChangeKind.CHANGE_KIND_DELETE
                            && !body.getChange().getEvenIfGone()) {
                        deletedAfterwards.add(
                                new Place(run.getChannel(), body.getChange().getTarget()));
                    }
                }
            });
            findIncompleteRooms(plan, copied, losses);
        }
    }

    boolean removesMessages() {
        return !deleted.isEmpty() || !cleared.isEmpty();
    }

    /** Whether a change before the restored time has removed this message. */
    boolean removes(String channel, long serial, Change change) {
        return deleted.contains(new Place(channel, serial))
                || (ChangeKinds.isReaction(change.getKind())
                        && serial
                                < cleared.getOrDefault(
                                        new Reaction(channel, change.getTarget(), change.getReaction()), 0L));
    }

    /** Whether a change after the restored time has deleted this message. */
    boolean isDeletedAfterwards(String channel, long serial) {
        return deletedAfterwards.contains(new Place(channel, serial));
    }

    boolean changesSettings() {
        return !rooms.isEmpty() || !incomplete.isEmpty();
    }

    boolean changesSettings(String channel) {
        return rooms.contains(channel) || incomplete.containsKey(channel);
    }

    boolean changesParticipant(String channel, String user) {
        return incomplete.containsKey(channel) || participants.contains(new Participant(channel, user));
    }

    /** Whether a record of the last file applies. In an incomplete room, nobody joins by a change that is unknown. */
    boolean applies(String channel, ParticipantRecord later) {
        return participants.contains(new Participant(channel, later.getUser()))
                || later.getJoinedSerial() <= incomplete.getOrDefault(channel, -1L);
    }

    private void findIncompleteRooms(RestorePlan.Shard plan, Map<String, Copied> copied, RestoreLosses losses) {
        try (ChannelCursor settled = new ChannelCursor(plan.settled())) {
            plan.last().forEachChannel(room -> {
                List<ChannelState> before = room.hasRoom() ? settled.find(room.getChannelBytes()) : List.of();
                if (!before.isEmpty() && before.get(0).hasRoom()) {
                    Copied found = copied.getOrDefault(room.getChannel(), new Copied());
                    long assigned = Math.min(room.getLastSerial(), found.firstLater - 1)
                            - before.get(0).getLastSerial();
                    if (assigned > found.untilThen) {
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
        } else if (ChangeKinds.isOfRoom(change)) {
            addRoomChange(channel, body);
        }
    }

    private void addRoomChange(String channel, MessageBody body) {
        RoomAction action = body.getChange().getRoom().getAction();
        if (action == RoomAction.ROOM_ACTION_UPDATE) {
            rooms.add(channel);
        } else if (action != RoomAction.ROOM_ACTION_MARK_UNREAD) {
            participants.add(new Participant(channel, RoomChanges.subject(body)));
        }
        if (action == RoomAction.ROOM_ACTION_OPEN_DIRECT) {
            participants.add(new Participant(channel, Authors.user(body)));
        }
    }
}
