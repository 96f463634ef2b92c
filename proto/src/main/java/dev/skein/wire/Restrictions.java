package dev.skein.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.client.v1.RoomRole;

/** The changes that take a message or an access away. Like deletions, they are stored although a disk is full. */
public final class Restrictions {

    /** Enough for two names and a message id. A user cannot fill the last free space with headers. */
    private static final int BODY_BYTES_MAX = 2 << 10;

    private Restrictions() {}

    /** Whether an encoded {@link MessageBody} is such a change. */
    public static boolean includes(ByteString body) {
        try {
            return body.size() <= BODY_BYTES_MAX
                    && includes(MessageBody.parseFrom(body).getChange());
        } catch (InvalidProtocolBufferException malformed) {
            return false;
        }
    }

    private static boolean includes(Change change) {
        return change.getKind() == ChangeKind.CHANGE_KIND_DELETE
                || (change.getKind() == ChangeKind.CHANGE_KIND_ROOM && includes(change.getRoom()));
    }

    private static boolean includes(RoomChange change) {
        return switch (change.getAction()) {
            case ROOM_ACTION_MUTE -> change.getMuteMs() != 0;
            // Only the shard knows the present role, so this includes the promotion of a member to moderator.
            case ROOM_ACTION_SET_ROLE -> change.getRole() != RoomRole.ROOM_ROLE_OWNER;
            case ROOM_ACTION_DELETE -> true;
            case ROOM_ACTION_UPDATE ->
                !change.hasDescription()
                        && !RoomChanges.hasWritingRules(change)
                        && !change.getOpen()
                        && (change.hasHideHistory() ? change.getHideHistory() : change.hasOpen());
            default -> RoomChanges.expels(change.getAction());
        };
    }
}
