package dev.skein.replication.jraft.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.error.RemotingException;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.replication.v1.Heartbeats;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.replication.jraft.AnswerTimes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HeartbeatSenderTest {

    private final PendingCalls calls =
            new PendingCalls("eu-a", Runnable::run, new AnswerTimes(() -> 0, node -> OptionalLong.empty()));
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final FrameQueue queue = new FrameQueue(1 << 20, 0);
    private final List<String> failed = new ArrayList<>();
    private final Map<Integer, String> slots = new HashMap<>();
    private boolean full;
    private final HeartbeatSender sender = new HeartbeatSender(calls, frame -> !full && queue.offer(frame), tasks::add);

    @Test
    void onlyChangedHeartbeatsAreSentInFull() throws Exception {
        round(List.of("a1", "b1", "c1"));

        Heartbeats second =
                Heartbeats.parseFrom(round(List.of("a1", "b2", "c1")).get(0).getBody());

        assertEquals(3, second.getSlotsCount());
        assertEquals(1, second.getChangedCount());
    }

    @Test
    void theReceiverRestoresEveryHeartbeatWhenSlotsAreReused() throws Exception {
        for (int version = 0; version < 30; version++) {
            int changed = version;
            List<String> sent = IntStream.range(0, 150)
                    .mapToObj(group -> group + ":" + (group % 2) * changed)
                    .toList();

            assertEquals(sent, restored(round(sent)));
        }
        assertTrue(slots.size() <= LinkLimits.HEARTBEAT_SLOTS_MAX);
    }

    @Test
    void theLargestFrameFitsTheControlQueue() {
        round(IntStream.range(0, LinkLimits.HEARTBEATS_PER_FRAME_MAX)
                .mapToObj(group -> String.format("%" + LinkLimits.HEARTBEAT_BYTES_MAX + "d", group))
                .toList());

        assertEquals(List.of(), failed);
    }

    @Test
    void heartbeatsThatFindTheQueueFullFailAndAreSentInFullNextTime() throws Exception {
        full = true;
        round(List.of("a", "b"));
        full = false;

        assertEquals(List.of("a", "b"), failed);
        assertEquals(List.of("a", "b"), restored(round(List.of("a", "b"))));
    }

    @Test
    void heartbeatsFailWhenTheStreamHasEnded() {
        calls.end(new RemotingException("down"));

        round(List.of("a"));

        assertEquals(List.of("a"), failed);
    }

    @Test
    void aResponseAcceptsOnlyTheHeartbeatsThatItNamesAndTheRestExpire() {
        LinkFrame request = round(List.of("a", "b", "c")).get(0);
        LinkFrame response = request.toBuilder()
                .setBody(ByteString.copyFrom(new byte[] {0b101}))
                .build();

        assertEquals(List.of(new Named("a", failed), new Named("c", failed)), calls.accepted(response));
        assertEquals(List.of(), calls.accepted(response));
        calls.expire(Long.MAX_VALUE);
        assertEquals(List.of("b"), failed);
    }

    private List<LinkFrame> round(List<String> requests) {
        requests.forEach(request -> sender.add(new Named(request, failed)));
        tasks.remove().run();
        assertEquals(0, tasks.size());
        return queue.poll(Integer.MAX_VALUE);
    }

    private List<String> restored(List<LinkFrame> frames) throws InvalidProtocolBufferException {
        List<String> requests = new ArrayList<>();
        for (LinkFrame frame : frames) {
            Heartbeats message = Heartbeats.parseFrom(frame.getBody());
            message.getChangedList()
                    .forEach(slot -> slots.put(slot.getSlot(), slot.getRequest().toStringUtf8()));
            message.getSlotsList().forEach(slot -> requests.add(slots.get(slot)));
        }
        return requests;
    }

    private record Named(String request, List<String> failed) implements Heartbeat {

        @Override
        public RaftMessage message() {
            return new RaftMessage(LinkFrame.Kind.HEARTBEAT, "g", ByteString.copyFromUtf8(request));
        }

        @Override
        public long timeoutMillis() {
            return 100;
        }

        @Override
        public void accepted() {}

        @Override
        public void complete(Object response, Throwable failure) {
            failed.add(request);
        }
    }
}
