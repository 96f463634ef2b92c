package dev.skein.server.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.server.loopback.ManualLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class TimeSlicesTest {

    private static final long SERVICE = 0;
    private static final long ANN = 1;
    private static final long BOB = 3;

    private final ManualLoop clock = new ManualLoop();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private final TimeSlices slices = new TimeSlices(
            new Loop() {
                @Override
                public void execute(Runnable task) {
                    throw new AssertionError("a task may run before the sockets are read");
                }

                @Override
                public Timer schedule(long delayMillis, Runnable task) {
                    timers.add(task);
                    return () -> {};
                }
            },
            clock,
            SERVICE);

    @Test
    void anotherUserWaitsForOneSliceOnly() {
        submit(ANN, "a1", "a2", "a3");
        submit(BOB, "b1");
        assertEquals(List.of("a1", "b1"), done);

        timers.remove().run();
        submit(BOB, "b2");
        timers.remove().run();

        assertEquals(List.of("a1", "b1", "a2", "b2", "a3"), done);
        assertEquals(0, timers.size());
    }

    @Test
    void occasionalWorkNeedsNoTimer() {
        for (int i = 0; i < 10; i++) {
            submit(ANN, "a");
            clock.pause(10);
        }

        assertEquals(10, done.size());
        assertEquals(0, timers.size());
    }

    @Test
    void workThatOverrunsItsSliceDoesNotEarnTheNextOne() {
        slices.run(ANN, () -> clock.pause(20));

        submit(ANN, "next");

        assertEquals(List.of(), done);
    }

    @Test
    void servicesNeverWait() {
        submit(SERVICE, "s1", "s2", "s3");

        assertEquals(List.of("s1", "s2", "s3"), done);
    }

    @Test
    void aSliceGrowsWithTheOtherWorkOfTheLoop() {
        for (int i = 0; i < 100; i++) {
            submit(ANN, "a");
        }
        clock.pause(199);

        timers.remove().run();

        assertEquals(1 + 50, done.size());
    }

    @Test
    void workThatThrowsStopsNoOtherWork() {
        slices.run(ANN, () -> {
            slices.run(ANN, () -> done.add("nested"));
            done.add("outer");
            throw new IllegalStateException("a defect");
        });

        assertEquals(List.of("outer", "nested"), done);
    }

    /** Each piece takes a whole slice. */
    private void submit(long share, String... names) {
        for (String name : names) {
            slices.run(share, () -> {
                done.add(name);
                clock.pause(1);
            });
        }
    }
}
