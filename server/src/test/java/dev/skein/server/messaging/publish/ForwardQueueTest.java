package dev.skein.server.messaging.publish;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.proto.node.v1.ForwardFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ForwardQueueTest {
    private static final int WINDOW_BYTES = 32 << 10;

    private final Sender ann = new Sender();
    private final Sender bob = new Sender();
    private final List<ForwardFrame> sent = new ArrayList<>();
    private final ForwardQueue queue =
            new ForwardQueue(ForwardFrame.newBuilder().setRegion("eu").build(), sent::add);

    @Test
    void aLargeSectionLeavesAsItsFragmentsAreAcknowledgedAndIsNotOvertaken() {
        ForwardFrame large = frame(1, 250_000);
        ForwardFrame small = frame(2, 10);
        queue.open(true, 0);

        queue.add(large, ann, 0);
        queue.add(small, ann, 0);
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
        queue.add(frame(1, 250_000), ann, 0);
        assertEquals(List.of(), sent);

        queue.open(false, 0);

        assertEquals(frame(1, 250_000), sent.get(0));
        assertTrue(queue.uploadSilenceNanosMax() > TimeUnit.SECONDS.toNanos(20), "its time at 100 kbit/s");
    }

    @Test
    void aCallThatHasLeftOnlyInPartCannotHaveBeenProposed() {
        queue.open(true, 0);
        queue.add(frame(1, 10), ann, 0);
        queue.add(frame(2, 250_000), ann, 0);

        assertEquals(Set.of(2L), queue.close());
    }

    @Test
    void smallSectionsOvertakeOnlyThoseOfOtherPublishers() {
        queue.open(true, 0);
        queue.add(frame(1, 250_000), ann, 0);
        queue.add(frame(2, 10), ann, 0);
        queue.add(frame(3, 10), bob, 0);
        queue.add(frame(4, 10).toBuilder().setGroup("default/1").build(), ann, 0);

        queue.acknowledge(TimeUnit.MILLISECONDS.toNanos(100));

        assertEquals(
                List.of(3L, 4L),
                sent.stream()
                        .filter(ForwardFrame::getOvertakes)
                        .map(ForwardFrame::getCallId)
                        .toList());
        assertEquals(Set.of(1L, 2L), queue.close());
    }

    @Test
    void theFramesOfASenderWhoHasLeftAreDroppedUnlessTheyHaveBegun() {
        queue.open(true, 0);
        queue.add(frame(1, 250_000), ann, 0);
        queue.add(frame(2, 250_000), ann, 0);
        queue.add(frame(3, 250_000), bob, 0);
        queue.add(frame(4, 10).toBuilder().setGroup("default/1").build(), ann, 0);
        assertEquals(List.of(), queue.dropAbandoned(0));

        ann.leave();

        assertEquals(Set.of(2L, 4L), Set.copyOf(queue.dropAbandoned(0)));
        assertEquals(Set.of(1L, 3L), queue.close());
    }

    @Test
    void onlyAProducersFramesOutlastTheirDeadline() {
        long second = TimeUnit.SECONDS.toNanos(1);
        ann.awaits(0, 5 * second, true);
        bob.awaits(0, 5 * second, false);
        queue.open(true, 0);
        queue.add(frame(1, 250_000), ann, 0);
        queue.add(frame(2, 250_000), ann, 0);
        queue.add(frame(3, 250_000), bob, 0);

        assertEquals(List.of(), queue.dropAbandoned(3 * second));
        assertEquals(List.of(3L), queue.dropAbandoned(4 * second));
        assertEquals(List.of(), queue.dropAbandoned(6 * second));
        assertEquals(List.of(2L), queue.dropAbandoned(8 * second));
    }

    @Test
    void smallSectionsLeaveHalfOfTheLinkToALargeOne() {
        ForwardLines lines = new ForwardLines();
        lines.add(frame(1, 100_000), ann);
        for (int call = 2; call < 1_000; call++) {
            lines.add(frame(call, 1_000), bob);
        }

        int overtakers = 0;
        while (lines.calls().contains(1L)) {
            overtakers += lines.take(2_000, ForwardFrame.getDefaultInstance()).getOvertakes() ? 1 : 0;
        }

        assertEquals(100, overtakers, 10);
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
