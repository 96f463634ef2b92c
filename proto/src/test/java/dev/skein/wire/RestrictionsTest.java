package dev.skein.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.RoomChange;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestrictionsTest {

    @Test
    void clearingADescriptionRemovesDataOnlyIfItChangesNothingElse() {
        RoomChange.Builder clear = Restrictions.CLEAR_DESCRIPTION.toBuilder();

        assertEquals(List.of(true, true), kinds(clear));
        assertEquals(List.of(false, false), kinds(clear.clone().setDescription("1")));
        assertEquals(List.of(false, false), kinds(clear.clone().setOpen(true)));
    }

    @Test
    void aBanRemovesNoData() {
        RoomChange.Builder change = RoomChange.newBuilder().setUser("ann");

        assertEquals(List.of(true, false), kinds(change.setAction(RoomAction.ROOM_ACTION_BAN)));
        assertEquals(List.of(true, true), kinds(change.setAction(RoomAction.ROOM_ACTION_FORGET)));
    }

    private static List<Boolean> kinds(RoomChange.Builder room) {
        MessageBody.Builder body = MessageBody.newBuilder();
        body.getChangeBuilder().setKind(ChangeKind.CHANGE_KIND_ROOM).setRoom(room);
        ByteString bytes = body.build().toByteString();
        return List.of(Restrictions.includes(bytes), Restrictions.removesData(bytes));
    }
}
