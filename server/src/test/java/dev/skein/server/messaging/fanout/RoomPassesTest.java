package dev.skein.server.messaging.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.TailBatch;
import dev.skein.replication.TailMessage;
import dev.skein.server.messaging.source.Admission;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RoomPassesTest {

    private static final long EPOCH = 7;

    private final RoomPasses passes = new RoomPasses();
    private final RoomPasses.Pass pass = passes.open("bob");

    @BeforeEach
    void startAtTen() {
        passes.started(new ChannelExtent(EPOCH, 1, 10));
        assertEquals(10, pass.request());
    }

    @Test
    void liveMessagesExtendAPassUpToTheUsersFirstRemoval() {
        admitAt(10);

        append(11, "cy");
        assertEquals(11, pass.through());
        append(12, "bob");
        append(13, "");
        append(14, "bob");

        assertEquals(12, pass.through());
        assertEquals(12, pass.endsAt());
    }

    @Test
    void aRemovalBeforeTheAdmissionDoesNotEndIt() {
        append(11, "bob");
        admitAt(13);

        append(12, "bob");
        append(13, "");
        append(14, "");

        assertEquals(14, pass.through());
        assertEquals(Long.MAX_VALUE, pass.endsAt());
    }

    @Test
    void aRemovalThatOvertakesTheAdmissionEndsThePass() {
        append(11, "bob");
        append(12, "");

        admitAt(10);

        assertEquals(10, pass.through());
    }

    @Test
    void missedMessagesStopAPassAtItsAdmission() {
        admitAt(10);

        append(12, "");

        assertEquals(10, pass.through());
        assertNull(pass.current(EPOCH));
        assertEquals(12, pass.request());
    }

    @Test
    void aSourceThatIsBehindMissesNothingButOneThatIsAheadDoes() {
        admitAt(10);

        passes.started(new ChannelExtent(EPOCH, 1, 8));
        assertNotNull(pass.current(EPOCH));
        passes.started(new ChannelExtent(EPOCH, 1, 11));

        assertNull(pass.current(EPOCH));
        assertEquals(10, pass.through());
    }

    @Test
    void messagesOfAnotherEpochExtendNoPass() {
        pass.admitted(new Admission(EPOCH + 1, 1, 5, 0));

        append(11, "");

        assertEquals(5, pass.through());
        assertNull(pass.current(EPOCH));
    }

    private void admitAt(long serial) {
        pass.admitted(new Admission(EPOCH, 1, serial, 0));
    }

    private void append(long serial, String removed) {
        StoredMessage.Builder message = StoredMessage.newBuilder();
        if (!removed.isEmpty()) {
            message.getBodyBuilder()
                    .getChangeBuilder()
                    .getRoomBuilder()
                    .setAction(RoomAction.ROOM_ACTION_REMOVE)
                    .setUser(removed);
        }
        passes.appended(new TailBatch(
                "chat:a",
                EPOCH,
                List.of(new TailMessage(serial, 0, false, message.build().toByteString()))));
    }
}
