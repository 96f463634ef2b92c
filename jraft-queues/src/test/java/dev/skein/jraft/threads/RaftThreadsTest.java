package dev.skein.jraft.threads;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RaftThreadsTest {

    private final RaftThreads threads = new RaftThreads("test", 2);

    @Test
    void everyTaskRunsOnceWhoeverBringsIt() throws Exception {
        int bringers = 8;
        int tasks = 20_000;
        AtomicInteger[] runs = IntStream.range(0, bringers * tasks)
                .mapToObj(i -> new AtomicInteger())
                .toArray(AtomicInteger[]::new);
        CountDownLatch done = new CountDownLatch(runs.length);
        List<Thread> all = IntStream.range(0, bringers)
                .mapToObj(bringer -> new Thread(() -> {
                    for (int i = 0; i < tasks; i++) {
                        AtomicInteger run = runs[bringer * tasks + i];
                        threads.execute(() -> {
                            run.incrementAndGet();
                            done.countDown();
                        });
                    }
                }))
                .toList();
        all.forEach(Thread::start);
        done.await();
        for (AtomicInteger run : runs) {
            assertEquals(1, run.get());
        }
    }

    @Test
    void whatFollowsFromAStepRunsOnTheSameThreadAfterIt() throws Exception {
        CompletableFuture<Thread> step = new CompletableFuture<>();
        CompletableFuture<Thread> next = new CompletableFuture<>();
        threads.execute(() -> {
            threads.execute(() -> next.complete(Thread.currentThread()));
            assertTrue(!next.isDone());
            step.complete(Thread.currentThread());
        });
        assertSame(step.get(), next.get());
    }

    @Test
    void stepsThatWaitForEachOtherAreLetInOneAfterTheOther() throws Exception {
        int steps = 20;
        CountDownLatch together = new CountDownLatch(steps);
        Set<Thread> seen = ConcurrentHashMap.newKeySet();
        for (int i = 0; i < steps; i++) {
            threads.execute(() -> {
                seen.add(Thread.currentThread());
                together.countDown();
                await(together);
            });
        }
        eventually("all steps run at once", () -> {
            threads.relieve();
            return together.getCount() == 0;
        });
        assertEquals(steps, seen.size());
    }

    @Test
    void threadsAreInUseWhileATaskRunsAndForTheGivenTimeAfterIt() {
        assertFalse(threads.wasUsedWithin(Long.MAX_VALUE));
        CountDownLatch release = new CountDownLatch(1);
        threads.execute(() -> await(release));
        assertTrue(threads.wasUsedWithin(0));

        release.countDown();
        eventually("the thread rests", () -> !threads.wasUsedWithin(0));
        assertTrue(threads.wasUsedWithin(Long.MAX_VALUE));
    }

    @Test
    void aTaskThatThrowsLeavesItsThreadToTheOthers() throws Exception {
        threads.execute(() -> {
            throw new IllegalStateException("on purpose");
        });
        CompletableFuture<Thread> next = new CompletableFuture<>();
        threads.execute(() -> next.complete(Thread.currentThread()));
        assertNotSame(Thread.currentThread(), next.get());
    }

    @Test
    void anInterruptMeantForOneTaskReachesNoOther() throws Exception {
        RaftThreads one = new RaftThreads("test", 1);
        CompletableFuture<Boolean> next = new CompletableFuture<>();
        one.execute(() -> {
            one.execute(() -> next.complete(Thread.currentThread().isInterrupted()));
            Thread.currentThread().interrupt();
        });
        assertEquals(false, next.get());
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException unexpected) {
            throw new IllegalStateException(unexpected);
        }
    }
}
