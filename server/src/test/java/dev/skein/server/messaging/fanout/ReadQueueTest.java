package dev.skein.server.messaging.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.ShardId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadQueueTest {

    /** A reader's tens digit is its shard. */
    private final ReadQueue<Integer> queue = new ReadQueue<>(reader -> new ShardId("chat", reader / 10));

    @Test
    void servesTheReadersOfAShardTogetherAndEachOnce() {
        List.of(11, 21, 12, 22, 11, 13).forEach(queue::add);

        assertEquals(List.of(11, 12, 13, 21, 22), drain());
    }

    @Test
    void aReaderThatReturnsAtOnceStarvesNoOtherShard() {
        List.of(11, 12, 21).forEach(queue::add);

        queue.add(queue.take());
        queue.add(12);

        assertEquals(List.of(12, 21, 11), drain());
    }

    @Test
    void removedReadersLeaveNothingBehind() {
        List.of(11, 12, 21).forEach(queue::add);
        queue.take();

        queue.remove(12);
        queue.remove(21);

        assertTrue(queue.isEmpty());
    }

    private List<Integer> drain() {
        List<Integer> order = new ArrayList<>();
        while (!queue.isEmpty()) {
            order.add(queue.take());
        }
        return order;
    }
}
