package dev.skein.server.messaging.publish;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.proto.node.v1.ForwardFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ForwardQueueTest {
    private static final int WINDOW_BYTES = 32 << 10;

    private final List<ForwardFrame> sent = new ArrayList<>();
    private final ForwardQueue queue =
            new ForwardQueue(ForwardFrame.newBuilder().setRegion("eu").build(), sent::add);

    @Test
    void aLargeSectionLeavesAsItsFragmentsAreAcknowledgedAndIsNotOvertaken() {
        ForwardFrame large = frame(1, 250_000);
        ForwardFrame small = frame(2, 10);
        queue.open(true, 0);

        queue.add(large, 0);
        queue.add(small, 0);
        assertTrue(sent.stream().mapToInt(frame -> frame.getFragment().size()).sum() <= WINDOW_BYTES);

        ByteString joined = ByteString.EMPTY;
        List<Long> calls = new ArrayList<>();
        for (int i = 0; i < sent.size(); i++) {
            ForwardFrame frame = sent.get(i);
            joined = joined.concat(frame.getFragment()).concat(frame.getSection());
            if (frame.getCallId() == ForwardQueue.PROBE_CALL) {
                assertEquals("eu", frame.getRegion());
                queue.acknowledge(TimeUnit.MILLISECONDS.toNanos(100L * i));
            } else if (!frame.getGroup().isEmpty()) {
                calls.add(frame.getCallId());
            }
        }
        assertEquals(large.getSection().concat(small.getSection()), joined);
        assertEquals(List.of(1L, 2L), calls);
    }

    @Test
    void aPeerOfAnEarlierReleaseGetsWholeSections() {
        queue.add(frame(1, 250_000), 0);
        assertEquals(List.of(), sent);

        queue.open(false, 0);

        assertEquals(frame(1, 250_000), sent.get(0));
        assertTrue(queue.uploadSilenceNanosMax() > TimeUnit.SECONDS.toNanos(20), "its time at 100 kbit/s");
    }

    @Test
    void aCallThatHasLeftOnlyInPartCannotHaveBeenProposed() {
        queue.open(true, 0);
        queue.add(frame(1, 10), 0);
        queue.add(frame(2, 250_000), 0);

        assertEquals(2, queue.close());
    }

    private static ForwardFrame frame(long call, int size) {
        byte[] section = new byte[size];
        new Random(call).nextBytes(section);
        return ForwardFrame.newBuilder()
                .setCallId(call)
                .setGroup("default/0")
                .setSection(ByteString.copyFrom(section))
                .build();
    }
}
