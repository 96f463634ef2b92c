package dev.skein.server.runtime.loop;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IoLoopTest {

    private static final int MANY = 100_000;

    private final EventLoopGroup threads = new IoThreads(1, "loop-under-test");
    private final IoLoop loop = new IoLoop((EventLoop) threads.next());

    @AfterEach
    void stop() {
        loop.close();
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void runsTasksOfManyThreadsOneAtATimeAndEachThreadsInOrder() throws Exception {
        List<List<Integer>> seen = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger together = new AtomicInteger();
        List<Thread> givers = IntStream.range(0, seen.size())
                .mapToObj(giver -> new Thread(() -> IntStream.range(0, MANY)
                        .forEach(i -> loop.execute(() -> {
                            together.accumulateAndGet(inside.incrementAndGet(), Math::max);
                            seen.get(giver).add(i);
                            inside.decrementAndGet();
                        }))))
                .toList();
        givers.forEach(Thread::start);
        for (Thread each : givers) {
            each.join();
        }
        loop.close();
        List<Integer> inOrder = IntStream.range(0, MANY).boxed().toList();
        seen.forEach(each -> assertEquals(inOrder, each));
        assertEquals(1, together.get());
    }

    /** Each task is given when the loop has just become idle: a lost wake-up would leave it there. */
    @Test
    void missesNoWakeUp() {
        Phaser turns = new Phaser(1);
        for (int i = 0; i < MANY; i++) {
            int phase = turns.getPhase();
            loop.execute(turns::arrive);
            turns.awaitAdvance(phase);
        }
        assertEquals(MANY, turns.getPhase());
    }

    @Test
    void runsTimersInTheOrderOfTheirTimesAlsoWhileTheInboxIsBusy() {
        ConcurrentLinkedQueue<String> ran = new ConcurrentLinkedQueue<>();
        AtomicInteger turns = new AtomicInteger();
        loop.execute(new Runnable() {
            @Override
            public void run() {
                turns.incrementAndGet();
                if (ran.size() < 3) {
                    loop.execute(this);
                }
            }
        });
        loop.schedule(400, () -> ran.add("third"));
        loop.schedule(200, () -> ran.add("second"));
        loop.execute(() -> loop.schedule(1, () -> ran.add("first")));
        eventually("three timers", () -> ran.size() == 3);
        assertEquals(List.of("first", "second", "third"), List.copyOf(ran));
        assertTrue(turns.get() > 3);
    }

    /** Timers are looked at when sockets are. A slow machine only makes the tasks fewer. */
    @Test
    void endlessTasksGiveWayToTimersAndSockets() {
        AtomicInteger tasks = new AtomicInteger();
        AtomicInteger beforeTheTimer = new AtomicInteger();
        loop.execute(new Runnable() {
            @Override
            public void run() {
                if (tasks.incrementAndGet() == 1) {
                    loop.schedule(0, () -> beforeTheTimer.set(tasks.get()));
                }
                burn(1);
                if (beforeTheTimer.get() == 0) {
                    loop.execute(this);
                }
            }
        });

        eventually("the timer", () -> beforeTheTimer.get() > 0);

        assertTrue(beforeTheTimer.get() < 200, "tasks before it: " + beforeTheTimer);
    }

    @Test
    void aTimerThatSchedulesItselfAtOnceLeavesRoomForOthers() {
        CountDownLatch other = new CountDownLatch(1);
        loop.schedule(0, new Runnable() {
            @Override
            public void run() {
                if (other.getCount() > 0) {
                    loop.schedule(0, this);
                }
            }
        });
        loop.execute(other::countDown);
        eventually("the other ran", () -> other.getCount() == 0);
    }

    @Test
    void whatWaitsForItsTurnGivesWayToAllThatIsAskedMeanwhile() {
        ConcurrentLinkedQueue<String> ran = new ConcurrentLinkedQueue<>();
        loop.execute(() -> {
            for (String turn : List.of("a", "b", "c")) {
                loop.executeInTurn(() -> {
                    ran.add(turn);
                    loop.execute(() -> {
                        ran.add("urgent");
                        loop.execute(() -> ran.add("urgent too"));
                    });
                    throw new IllegalStateException("on purpose");
                });
            }
            loop.execute(() -> ran.add("urgent"));
        });
        eventually("all", () -> ran.size() == 10);
        assertEquals(
                List.of(
                        "urgent",
                        "a",
                        "urgent",
                        "urgent too",
                        "b",
                        "urgent",
                        "urgent too",
                        "c",
                        "urgent",
                        "urgent too"),
                List.copyOf(ran));
    }

    @Test
    void whatWaitsForItsTurnGetsOnHoweverBusyTheLoopIs() {
        int tasks = 1_000;
        AtomicInteger ran = new AtomicInteger();
        AtomicInteger passes = new AtomicInteger();
        Runnable busy = new Runnable() {
            @Override
            public void run() {
                burn(20);
                if (ran.get() < tasks) {
                    passes.incrementAndGet();
                    loop.schedule(0, this);
                }
            }
        };
        loop.execute(() -> {
            IntStream.range(0, tasks).forEach(i -> loop.executeInTurn(ran::incrementAndGet));
            busy.run();
        });
        eventually("all", () -> ran.get() == tasks);
        assertTrue(passes.get() < tasks / 2, "passes: " + passes);
    }

    @Test
    void forgetsACancelledTimer() {
        ConcurrentLinkedQueue<String> ran = new ConcurrentLinkedQueue<>();
        Loop.Timer first = loop.schedule(20, () -> ran.add("cancelled outside"));
        first.cancel();
        loop.execute(() -> {
            Loop.Timer second = loop.schedule(20, () -> ran.add("cancelled inside"));
            second.cancel();
        });
        loop.schedule(60, () -> ran.add("kept"));
        eventually("the last timer", () -> ran.contains("kept"));
        assertEquals(List.of("kept"), List.copyOf(ran));
    }

    @Test
    void goesOnAfterATaskThatThrows() {
        AtomicInteger ran = new AtomicInteger();
        loop.execute(() -> {
            throw new IllegalStateException("on purpose");
        });
        loop.schedule(1, () -> {
            throw new IllegalStateException("on purpose");
        });
        loop.schedule(5, ran::incrementAndGet);
        loop.execute(ran::incrementAndGet);
        eventually("both", () -> ran.get() == 2);
    }

    @Test
    void closingRunsWhatWasGivenAndForgetsWhatWaitsForItsTime() {
        AtomicInteger ran = new AtomicInteger();
        loop.schedule(60_000, () -> ran.addAndGet(MANY));
        IntStream.range(0, 1_000).forEach(i -> loop.execute(ran::incrementAndGet));
        loop.close();
        assertEquals(1_000, ran.get());
        loop.execute(ran::incrementAndGet);
        loop.schedule(0, ran::incrementAndGet);
        assertEquals(1_000, ran.get());
    }

    private static void burn(long processorMillis) {
        ThreadMXBean processor = ManagementFactory.getThreadMXBean();
        long began = processor.getCurrentThreadCpuTime();
        while (processor.getCurrentThreadCpuTime() - began < TimeUnit.MILLISECONDS.toNanos(processorMillis)) {
            Thread.onSpinWait();
        }
    }
}
