package dev.skein.benchmarks.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.benchmarks.report.Shape;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoomPickerTest {

    private static final Shape SHAPE = Shape.of(100, 1, 10_000);

    @Test
    void aPublisherCreatesEveryChannelFirst() {
        assertEquals(
                10_000,
                Stream.generate(RoomPicker.forPublisher(SHAPE.skewed()))
                        .limit(10_000)
                        .distinct()
                        .count());
    }

    @Test
    void skewGivesHalfOfTheMessagesToAHundredthOfTheChannels() {
        assertEquals(0.5, shareOfTheFirstHundred(SHAPE.skewed()), 0.02);
        assertEquals(0.01, shareOfTheFirstHundred(SHAPE), 0.005);
    }

    private static double shareOfTheFirstHundred(Shape shape) {
        return Stream.generate(RoomPicker.forReader(shape))
                        .limit(10_000)
                        .filter(name -> name.length() <= "c99".length())
                        .count()
                / 1e4;
    }
}
