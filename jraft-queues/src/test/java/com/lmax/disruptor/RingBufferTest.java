package com.lmax.disruptor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.lmax.disruptor.dsl.Disruptor;
import com.lmax.disruptor.dsl.ProducerType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RingBufferTest {

    private static final class Event {
        int value;
    }

    private final ArrayDeque<Runnable> submitted = new ArrayDeque<>();
    private final List<String> handled = new ArrayList<>();

    @Test
    void eventsComeInOrderAndTheLastOfATurnIsTheEndOfItsBatch() {
        RingBuffer<Event> queue = queue(submitted::add, 16);
        IntStream.range(0, 3).forEach(i -> publish(queue, i));
        assertEquals(1, submitted.size());
        runAll();
        publish(queue, 3);
        runAll();
        assertEquals(List.of("0", "1", "2 end", "3 end"), handled);
    }

    @Test
    void whatAHandlerPublishesIsHandledInTheNextTurn() {
        RingBuffer<Event> queue = queue(submitted::add, 16);
        queue.handler((event, sequence, end) -> {
            handled.add(event.value + (end ? " end" : ""));
            if (event.value == 0) {
                publish(queue, 9);
            }
        });
        publish(queue, 0);
        publish(queue, 1);
        runAll();
        assertEquals(List.of("0", "1 end", "9 end"), handled);
    }

    @Test
    void slotsAreTakenUntilTheTurnIsOver() {
        RingBuffer<Event> queue = queue(submitted::add, 2);
        assertTrue(queue.tryPublishEvent((event, sequence) -> event.value = 1));
        assertTrue(queue.tryPublishEvent((event, sequence) -> event.value = 2));
        assertFalse(queue.tryPublishEvent((event, sequence) -> event.value = 3));
        assertFalse(queue.hasAvailableCapacity(1));
        // JRaft calls this one under its locks: it must neither wait nor refuse.
        publish(queue, 4);
        assertEquals(0, queue.remainingCapacity());
        runAll();
        assertEquals(2, queue.remainingCapacity());
        assertEquals(List.of("1", "2", "4 end"), handled);
    }

    @Test
    void whatAHandlerThrowsIsToldAndTheNextEventComes() {
        RingBuffer<Event> queue = queue(submitted::add, 16);
        queue.handler((event, sequence, end) -> {
            if (event.value == 0) {
                throw new IllegalStateException("on purpose");
            }
            handled.add("" + event.value);
        });
        publish(queue, 0);
        publish(queue, 1);
        runAll();
        assertEquals(List.of("thrown at 0", "1"), handled);
    }

    @Test
    void aQueueWhoseThreadHasEndedGoesOnElsewhere() {
        RingBuffer<Event> queue = queue(
                task -> {
                    throw new RejectedExecutionException();
                },
                16);
        publish(queue, 5);
        queue.awaitEmpty();
        assertEquals(List.of("5 end"), handled);
    }

    @Test
    void manyPublishersLoseNothingAndKeepTheirOwnOrder() throws Exception {
        int publishers = 6;
        int each = 30_000;
        int[] last = new int[publishers];
        AtomicInteger outOfOrder = new AtomicInteger();
        Disruptor<Event> made = new Disruptor<>(
                Event::new,
                1_024,
                Thread::new,
                ProducerType.MULTI,
                new TimeoutBlockingWaitStrategy(1, TimeUnit.SECONDS));
        made.handleEventsWith((event, sequence, end) -> {
            int publisher = event.value % publishers;
            int number = event.value / publishers;
            if (number != last[publisher] + 1) {
                outOfOrder.incrementAndGet();
            }
            last[publisher] = number;
        });
        RingBuffer<Event> queue = made.start();
        List<Thread> threads = IntStream.range(0, publishers)
                .mapToObj(publisher -> new Thread(() -> IntStream.rangeClosed(1, each)
                        .forEach(number -> publish(queue, number * publishers + publisher))))
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        made.shutdown();
        assertEquals(0, outOfOrder.get());
        assertEquals(List.of(each), IntStream.of(last).distinct().boxed().toList());
    }

    private RingBuffer<Event> queue(Executor executor, int slots) {
        RingBuffer<Event> queue = new RingBuffer<>(Event::new, slots, 256, executor);
        queue.handler((event, sequence, end) -> handled.add(event.value + (end ? " end" : "")));
        queue.exceptionHandler(new ExceptionHandler<>() {
            @Override
            public void handleEventException(Throwable thrown, long sequence, Event event) {
                handled.add("thrown at " + sequence);
            }

            @Override
            public void handleOnStartException(Throwable thrown) {
                handled.add("start");
            }

            @Override
            public void handleOnShutdownException(Throwable thrown) {
                handled.add("shutdown");
            }
        });
        return queue;
    }

    private static void publish(RingBuffer<Event> queue, int value) {
        queue.publishEvent((event, sequence) -> event.value = value);
    }

    private void runAll() {
        while (!submitted.isEmpty()) {
            submitted.remove().run();
        }
    }
}
