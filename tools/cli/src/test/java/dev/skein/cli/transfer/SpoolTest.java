package dev.skein.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpoolTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 150, 1_000})
    void keepsTheOrderOfEachRoomWheneverTheHeapFills(int linesThatFit) throws IOException {
        List<Line> lines = IntStream.range(0, 300)
                .<Line>mapToObj(i -> new Line.Participant("room" + i % 70, "user" + i, null, null))
                .toList();
        AtomicInteger asked = new AtomicInteger();
        List<List<Line>> rooms = new ArrayList<>();

        try (Spool spool = new Spool(() -> asked.getAndIncrement() == linesThatFit)) {
            lines.forEach(spool::add);
            spool.forEachRoom(rooms::add);
        }

        assertEquals(70, rooms.size());
        assertEquals(
                Set.copyOf(lines.stream()
                        .collect(Collectors.groupingBy(Line::room))
                        .values()),
                Set.copyOf(rooms));
    }
}
