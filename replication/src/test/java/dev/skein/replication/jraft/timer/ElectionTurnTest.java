package dev.skein.replication.jraft.timer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ElectionTurnTest {

    private static final int REPLICAS = 2_256;

    private final AtomicLong now = new AtomicLong();
    private final List<ElectionTurn> turns = IntStream.range(0, REPLICAS)
            .mapToObj(i -> new ElectionTurn("tenant" + i + "/0", now::get))
            .toList();

    @Test
    void unusedGroupsAreSpreadEvenlyAndAllGetTheirTurn() {
        now.addAndGet(ElectionTurn.USED_NANOS);

        assertEquals(REPLICAS / 20.0, standing(REPLICAS, 1), 40);
        assertEquals(REPLICAS / 2.0, standing(REPLICAS, 10), 100);
        assertEquals(REPLICAS, standing(REPLICAS, 20));
    }

    @Test
    void neitherAUsedGroupNorASmallNodeWaits() {
        now.addAndGet(ElectionTurn.USED_NANOS);
        turns.getFirst().used();

        assertEquals(1, standing(REPLICAS, 0));
        assertEquals(REPLICAS, standing(ElectionTurn.AT_ONCE_MAX, 0));
    }

    private int standing(int replicas, int silentSeconds) {
        return (int) turns.stream()
                .filter(turn -> turn.hasCome(replicas, () -> TimeUnit.SECONDS.toNanos(silentSeconds)))
                .count();
    }
}
