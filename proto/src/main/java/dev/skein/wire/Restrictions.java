package dev.skein.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.client.v1.RoomRole;

/** The changes that take data or an access away. Like deletions, they are stored although a disk is full. */
public final class Restrictions {

    public static final RoomChange CLEAR_DESCRIPTION = RoomChange.newBuilder()
            .setAction(RoomAction.ROOM_ACTION_UPDATE)
            .setDescription("")
            .build();

    /** Enough for two names and a message id. A user cannot fill the last free space with headers. */
    private static final int BODY_BYTES_MAX = 2 << 10;

    private Restrictions() {}

    /** Whether an encoded {@link MessageBody} is such a change. */
    public static boolean includes(ByteString body) {
        Change change = changeIn(body);
        return removesData(change) || (ChangeKinds.isOfRoom(change) && removesAccess(change.getRoom()));
    }

    /** Whether it is one that removes data. Those cannot be repeated without end, and an erasure consists of them. */
    public static boolean removesData(ByteString body) {
        return removesData(changeIn(body));
    }

    private static Change changeIn(ByteString body) {
        try {
            return body.size() <= BODY_BYTES_MAX
                    ? MessageBody.parseFrom(body).getChange()
                    : Change.getDefaultInstance();
        } catch (InvalidProtocolBufferException malformed) {
            return Change.getDefaultInstance();
        }
    }

    private static boolean removesData(Change change) {
        if (!ChangeKinds.isOfRoom(change)) {
            return change.getKind() == ChangeKind.CHANGE_KIND_DELETE;
        }
        RoomAction action = change.getRoom().getAction();
        return action == RoomAction.ROOM_ACTION_DELETE
                || action == RoomAction.ROOM_ACTION_FORGET
                || change.getRoom().equals(CLEAR_DESCRIPTION);
    }

    private static boolean removesAccess(RoomChange change) {
        return switch (change.getAction()) {
            case ROOM_ACTION_MUTE -> change.getMuteMs() != 0;
            // Only the shard knows the present role, so this includes the promotion of a member to moderator.
            case ROOM_ACTION_SET_ROLE -> change.getRole() != RoomRole.ROOM_ROLE_OWNER;
            case ROOM_ACTION_UPDATE ->
                !change.hasDescription()
                        && !RoomChanges.hasWritingRules(change)
                        && !change.getOpen()
                        && (change.hasHideHistory() ? change.getHideHistory() : change.hasOpen());
            default -> RoomChanges.expels(change.getAction());
        };
    }
}
