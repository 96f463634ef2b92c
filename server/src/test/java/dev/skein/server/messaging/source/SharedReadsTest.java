package dev.skein.server.messaging.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.peer.Requester;
import dev.skein.server.runtime.loop.Loops;
import io.grpc.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SharedReadsTest {
    private record Read(List<Integer> users, Requester requester, CompletableFuture<List<String>> result) {}

    private final ManualLoop loop = new ManualLoop();
    private final List<Read> reads = new ArrayList<>();
    private final SharedReads<String, Integer, String> shared =
            new SharedReads<>(new Loops(loop), loop, (key, users, requester) -> {
                Read read = new Read(users, requester, new CompletableFuture<>());
                reads.add(read);
                return read.result;
            });

    @Test
    void nobodyGetsAReadThatBeganBeforeTheirCall() {
        var calls = List.of(call(1), call(2), call(3));
        finish(0);
        assertFalse(calls.get(1).isDone());
        finish(1);

        assertEquals(
                List.of("0 for 1", "1 for 2", "1 for 3"),
                calls.stream().map(call -> call.getNow("")).toList());
        assertEquals(0, shared.keys());
    }

    @Test
    void aReadThatHangsDelaysTheNextOnlyBriefly() {
        var calls = List.of(call(1), call(2));
        loop.advance(SharedReads.GATHER_MILLIS);
        finish(1);
        assertEquals("1 for 2", calls.get(1).getNow(""));

        reads.get(0).result.completeExceptionally(new IllegalStateException("lost"));
        assertTrue(calls.get(0).isCompletedExceptionally());
        assertEquals(0, shared.keys());
    }

    @Test
    void aCrowdOfFiveThousandWithinASecondNeedsFewReads() {
        List<CompletableFuture<String>> calls = new ArrayList<>();
        for (int millis = 0, finished = 0; millis < 1_200; millis++) {
            for (int i = 0; i < 5 && millis < 1_000; i++) {
                calls.add(call(calls.size() + 1));
            }
            while (finished < reads.size()) {
                finish(finished++);
            }
            loop.advance(1);
        }

        assertTrue(calls.stream().allMatch(CompletableFuture::isDone));
        int fullGroups = 5_000 / SharedReads.CALLERS_MAX + 1;
        assertTrue(reads.size() <= SharedReads.CROWD_MIN + fullGroups, reads.size() + " reads");
        assertEquals(0, shared.keys());
    }

    @Test
    void aCrowdIsAlsoNoticedIfEachReadEndsBeforeTheNextUserAsks() {
        List<CompletableFuture<String>> calls = new ArrayList<>();
        for (int millis = 0, finished = 0; millis < 5_200; millis++) {
            if (millis < 5_000) {
                calls.add(call(calls.size() + 1));
            }
            while (finished < reads.size()) {
                finish(finished++);
            }
            loop.advance(1);
        }

        assertTrue(calls.stream().allMatch(CompletableFuture::isDone));
        assertTrue(reads.size() <= SharedReads.CROWD_MIN + 51, reads.size() + " reads");
    }

    @Test
    void oneUserInALoopMakesNobodyWait() {
        for (int i = 0; i < 100; i++) {
            CompletableFuture<String> call = call(i % 50 == 49 ? i : 1);
            finish(i);
            assertTrue(call.isDone());
        }
    }

    @Test
    void nobodyWaitsLongForAnotherUsersRead() {
        var own = List.of(call(1), call(1));
        loop.advance(SharedReads.BEHIND_OTHER_MILLIS);
        assertEquals(1, reads.size());

        CompletableFuture<String> other = call(2);
        loop.advance(SharedReads.BEHIND_OTHER_MILLIS);
        finish(1);

        assertEquals("1 for 2", other.getNow(""));
        assertFalse(own.get(0).isDone());
    }

    @Test
    void aFullGroupStartsAtOnce() {
        var calls = IntStream.range(0, SharedReads.CALLERS_MAX + 2)
                .mapToObj(this::call)
                .toList();
        finish(1);
        assertEquals(
                SharedReads.CALLERS_MAX,
                calls.stream().filter(CompletableFuture::isDone).count());
    }

    @Test
    void aSharedReadIsCancelledWhenItsLastCallerLeaves() {
        var lifetimes = IntStream.range(0, 3)
                .mapToObj(i -> Context.ROOT.withCancellation())
                .toList();
        for (Context lifetime : lifetimes) {
            assertFalse(shared.read("room", 7, new Requester(7, lifetime)).isDone());
        }
        finish(0);
        Requester group = reads.get(1).requester;
        assertEquals(7, group.share());

        lifetimes.get(1).cancel(null);
        assertFalse(group.lifetime().isCancelled());
        lifetimes.get(2).cancel(null);
        assertTrue(group.lifetime().isCancelled());
    }

    private CompletableFuture<String> call(int user) {
        return shared.read("room", user, new Requester(user, Context.ROOT));
    }

    private void finish(int number) {
        Read read = reads.get(number);
        read.result.complete(
                read.users.stream().map(user -> number + " for " + user).toList());
        loop.run();
    }
}
