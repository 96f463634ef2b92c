package dev.skein.server.messaging.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.error.v1.Reason;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Requester;
import io.grpc.Context;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReaderPoolTest {
    private static final Requester EVE = new Requester(1, Context.ROOT);
    private static final Requester BOB = new Requester(3, Context.ROOT);

    private final ManualLoop loop = new ManualLoop();
    private final StringBuilder order = new StringBuilder();
    private ReaderPool pool = withThreads(1);

    @Test
    void aReadOvertakesAnotherUsersBacklog() {
        read(EVE, "e", 5);
        read(BOB, "b", 2);
        loop.run();
        assertEquals("ebebeee", order.toString());
    }

    @Test
    void aLongReadYieldsBetweenItsSteps() {
        var steps = pool.readInSteps(EVE, List.of(step("1"), step("2"), step("3")));
        read(BOB, "b", 1);
        loop.run();
        assertEquals("1b23", order.toString());
        assertEquals(List.of("1", "2", "3"), steps.getNow(null));
    }

    @Test
    void aCrowdLeavesEverySecondTurnToServices() {
        IntStream.rangeClosed(1, 5).forEach(user -> read(new Requester(user, Context.ROOT), "u", 1));
        read(Requester.NODE, "s", 3);
        loop.run();
        assertEquals("usususuu", order.toString());
    }

    @Test
    void aUserLeavesHalfOfTheThreadsFree() {
        pool = withThreads(4);
        read(EVE, "e", 9);
        read(BOB, "b", 1);
        loop.runOnePass();
        assertEquals("eeb", order.toString());
    }

    @Test
    void aFullQueueRefusesTheHeaviestUser() {
        var heavy = read(EVE, "e", 9_000);
        var light = read(BOB, "b", 1);
        assertEquals(8_192, pool.queued());
        loop.run();
        assertEquals("b", light.get(0).getNow(null));
        assertOverloaded(heavy.get(8_192));
        assertEquals(0, pool.queued());
    }

    @Test
    void onlyAUsersBacklogIsRefusedForItsAge() {
        var heavy = read(EVE, "e", 3);
        read(BOB, "b", 1);
        read(Requester.NODE, "s", 2);
        loop.pause(1_100);
        loop.run();
        assertOverloaded(heavy.get(0));
        assertEquals("sbse", order.toString());
    }

    @Test
    void abandonedAndFailingReadsFreeTheirThread() {
        Context.CancellableContext left = Context.ROOT.withCancellation();
        read(new Requester(1, left), "e", 2);
        left.cancel(null);
        var failing = pool.read(BOB, () -> {
            throw new IllegalStateException("broken on purpose");
        });
        read(BOB, "b", 1);
        loop.run();
        assertTrue(failing.isCompletedExceptionally());
        assertEquals("b", order.toString());
    }

    private ReaderPool withThreads(int threads) {
        return new ReaderPool(loop::execute, threads, loop, () -> {});
    }

    private List<CompletableFuture<String>> read(Requester requester, String name, int times) {
        return IntStream.range(0, times)
                .mapToObj(i -> pool.read(requester, step(name)))
                .toList();
    }

    private Supplier<String> step(String name) {
        return () -> {
            order.append(name);
            return name;
        };
    }

    private static void assertOverloaded(CompletableFuture<String> read) {
        Throwable failure = assertThrows(CompletionException.class, () -> read.getNow(null));
        assertEquals(Reason.REASON_OVERLOADED, PeerErrors.ofRead(failure).getReason());
    }
}
