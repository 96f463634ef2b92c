package dev.skein.server.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.testing.VirtualTime;
import dev.skein.proto.client.v1.CaughtUp;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.replication.TailMessage;
import dev.skein.server.grpc.wire.FrameBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SubscriptionFramesTest {
    private static final List<Long> ALL = LongStream.rangeClosed(1, 120).boxed().toList();

    private final List<ServerFrame> sent = new ArrayList<>();
    private final SubscriptionFrames frames = new SubscriptionFrames(this::record, new VirtualTime());

    @Test
    void aClientThatAnswersNoProbesGetsNone() {
        sendBacklog();

        assertEquals(1, sent.size());
        assertEquals(ALL, serials());
        assertFalse(frames.acknowledge());
    }

    @Test
    void aBacklogWaitsForProbesAndKeepsItsPlaceBeforeEvents() {
        frames.useWindow();
        sendBacklog();
        frames.send(caughtUp());
        assertTrue(serials().size() <= 33, serials()::toString);

        while (!frames.isEmpty()) {
            assertTrue(sent.stream().noneMatch(ServerFrame::hasCaughtUp));
            assertTrue(frames.acknowledge());
        }
        assertEquals(ALL, serials());
        assertTrue(sent.get(sent.size() - 1).hasCaughtUp());
    }

    @Test
    void anUploadThatDelaysTheResponsesDoesNotStopDelivery() {
        frames.useWindow();
        sendBacklog();
        int before = serials().size();

        assertFalse(frames.tick(100));
        assertTrue(frames.tick(100 + 5_000));
        assertEquals(before + 5, serials().size());
    }

    @Test
    void eventsDoNotPileUpBehindAClientThatStopsAnswering() {
        frames.useWindow();
        sendBacklog();
        for (int i = 0; i <= SubscriptionFrames.WAITING_MAX; i++) {
            frames.send(caughtUp());
        }

        assertTrue(frames.isEmpty());
        assertEquals(ALL, serials());
    }

    private void sendBacklog() {
        frames.send(1, 1, ALL.stream().map(SubscriptionFramesTest::kilobyte).toList());
    }

    private static TailMessage kilobyte(long serial) {
        StoredMessage.Builder message = StoredMessage.newBuilder().setSerial(serial);
        message.getBodyBuilder().setPayload(ByteString.copyFrom(new byte[1_000]));
        return new TailMessage(serial, 0, false, message.build().toByteString());
    }

    private static ServerFrame.Builder caughtUp() {
        return ServerFrame.newBuilder().setCaughtUp(CaughtUp.getDefaultInstance());
    }

    private List<Long> serials() {
        return sent.stream()
                .flatMap(frame -> frame.getMessages().getMessagesList().stream())
                .map(StoredMessage::getSerial)
                .toList();
    }

    private void record(FrameBytes frame) {
        try {
            sent.add(ServerFrame.parseFrom(frame.bytes()));
        } catch (InvalidProtocolBufferException malformed) {
            throw new AssertionError(malformed);
        }
    }
}
