package dev.skein.server.messaging.source;

import dev.skein.core.TimeSource;
import dev.skein.server.peer.Requester;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import io.grpc.Context;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Coalesces equal reads. The first starts at once, and callers that arrive meanwhile share the next one. Nobody gets
 * the result of a read that began before their call, so a shared read is as fresh as a private one. Thread-safe.
 *
 * @param <K> what is read
 * @param <A> what each caller adds to the request
 * @param <R> what each caller gets
 */
final class SharedReads<K, A, R> {

    /** The longest wait for a read to start behind one that hangs, and the usual one in a crowd. */
    static final long GATHER_MILLIS = 100;

    /** The longest wait behind another user's read, which may be queued behind that user's backlog. */
    static final long BEHIND_OTHER_MILLIS = 2;

    /** Bounds the size of a request, and the time for which it occupies a reader. */
    static final int CALLERS_MAX = 256;

    /**
     * So many users are a crowd, if they share one read or begin one each within {@link #GATHER_MILLIS}. More are
     * likely to come, so the next read waits for them.
     */
    static final int CROWD_MIN = 12;

    /** Reads once for a group of callers. */
    interface Source<K, A, R> {
        /** Returns a result for each argument. The list may compute them on access. */
        CompletableFuture<List<R>> read(K key, List<A> arguments, Requester requester);
    }

    private record Call<A, R>(A argument, Requester requester, Loop loop, CompletableFuture<R> result) {}

    private final Loops loops;
    private final TimeSource time;
    private final long crowdMillis;
    private final Source<K, A, R> source;

    /** The next group of each key that is being read, or has just had a crowd. Guarded by the monitor. */
    private final Map<K, Group> gathering = new HashMap<>();

    /** The users who have begun a read of each key in this period. Guarded by the monitor. */
    private Map<K, Set<Long>> beginners = new HashMap<>();

    private long periodStartNanos;

    SharedReads(Loops loops, TimeSource time, Source<K, A, R> source) {
        this(loops, time, GATHER_MILLIS, source);
    }

    /** @param crowdMillis the longest wait for a read to start in a crowd */
    SharedReads(Loops loops, TimeSource time, long crowdMillis, Source<K, A, R> source) {
        this.loops = loops;
        this.time = time;
        this.crowdMillis = crowdMillis;
        this.source = source;
        periodStartNanos = time.nanoTime();
    }

    /** For reads whose result is the same for every caller. */
    static <K, R> SharedReads<K, K, R> ofEqualResults(
            Loops loops, TimeSource time, BiFunction<K, Requester, CompletableFuture<R>> read) {
        return new SharedReads<>(
                loops,
                time,
                (key, all, requester) ->
                        read.apply(key, requester).thenApply(result -> Collections.nCopies(all.size(), result)));
    }

    CompletableFuture<R> read(K key, A argument, Requester requester) {
        Call<A, R> call = new Call<>(argument, requester, loops.here(key.hashCode()), new CompletableFuture<>());
        Group group;
        Group next = null;
        synchronized (this) {
            boolean idle = !gathering.containsKey(key);
            group = gathering.computeIfAbsent(key, Group::new);
            group.calls.add(call);
            if (idle || group.calls.size() == CALLERS_MAX) {
                next = group.seal();
            } else {
                group.awaitStart(requester.share());
            }
        }
        if (next != null) {
            group.read(next);
        }
        return call.result;
    }

    synchronized int keys() {
        return gathering.size();
    }

    /** Returns how many users have begun a read of the key in this period. */
    private synchronized int countBeginner(K key, long share) {
        long now = time.nanoTime();
        if (now - periodStartNanos > TimeUnit.MILLISECONDS.toNanos(GATHER_MILLIS)) {
            periodStartNanos = now;
            beginners = new HashMap<>();
        }
        Set<Long> users = beginners.computeIfAbsent(key, absent -> new HashSet<>(2));
        users.add(share);
        return users.size();
    }

    /** The callers of one read. The monitor guards it until it is sealed. */
    private final class Group {
        final List<Call<A, R>> calls = new ArrayList<>(1);
        private final K key;
        private Loop.@Nullable Timer timer;
        private volatile boolean followsCrowd;

        /** The only user of the read before this one, until somebody else waits for it. */
        private OptionalLong behindUser = OptionalLong.empty();

        Group(K key) {
            this.key = key;
        }

        /** Call it under the monitor. */
        void awaitStart(long share) {
            if (!followsCrowd && behindUser.orElse(share) != share) {
                behindUser = OptionalLong.empty();
                if (timer != null) {
                    timer.cancel();
                }
                timer = loops.here(key.hashCode()).schedule(BEHIND_OTHER_MILLIS, this::start);
            } else {
                startLater();
            }
        }

        void startLater() {
            synchronized (SharedReads.this) {
                if (timer == null) {
                    timer = loops.here(key.hashCode())
                            .schedule(followsCrowd ? crowdMillis : GATHER_MILLIS, this::start);
                }
            }
        }

        private void start() {
            Group next = seal();
            if (next != null) {
                read(next);
            }
        }

        /** Takes no more callers, and returns the group that does. Null if it is empty or was sealed before. */
        @Nullable
        Group seal() {
            synchronized (SharedReads.this) {
                if (timer != null) {
                    timer.cancel();
                }
                if (!gathering.remove(key, this) || calls.isEmpty()) {
                    return null;
                }
                Group next = gathering.computeIfAbsent(key, Group::new);
                long first = calls.get(0).requester.share();
                if (calls.stream().allMatch(call -> call.requester.share() == first)) {
                    next.behindUser = OptionalLong.of(first);
                }
                return next;
            }
        }

        void read(Group next) {
            long users = calls.stream()
                    .mapToLong(call -> call.requester.share())
                    .distinct()
                    .count();
            long first = calls.get(0).requester.share();
            next.followsCrowd = Math.max(users, countBeginner(key, first)) >= CROWD_MIN;
            // A group of several users takes its own turns, so that no member's backlog delays the others.
            long share = users == 1 ? first : key.hashCode() | 1;
            Requester all = new Requester(share, lifetime());
            var _ = CompletableFuture.completedFuture(
                            calls.stream().map(Call::argument).toList())
                    .thenCompose(arguments -> source.read(key, arguments, all))
                    .whenComplete((results, failure) -> {
                        if (next.followsCrowd) {
                            next.startLater();
                        } else {
                            next.start();
                        }
                        respond(results, failure);
                    });
        }

        /** Ends when the last caller has left. */
        private Context lifetime() {
            if (calls.size() == 1) {
                return calls.get(0).requester.lifetime();
            }
            Context.CancellableContext shared = Context.ROOT.withCancellation();
            AtomicInteger waiting = new AtomicInteger(calls.size());
            Context.CancellationListener left = ended -> {
                if (waiting.decrementAndGet() == 0) {
                    shared.cancel(null);
                }
            };
            for (Call<A, R> call : calls) {
                Context own = call.requester.lifetime();
                own.addListener(left, Runnable::run);
                var _ = call.result.whenComplete((result, failure) -> own.removeListener(left));
            }
            return shared;
        }

        /** Encoding hundreds of responses here would stall a reader, or the event loop of a Raft link. */
        private void respond(List<R> results, @Nullable Throwable failure) {
            for (int i = 0; i < calls.size(); i++) {
                int index = i;
                Call<A, R> call = calls.get(i);
                if (failure != null) {
                    call.result.completeExceptionally(failure);
                } else {
                    var _ = call.result.completeAsync(
                            () -> results.get(index), calls.size() == 1 ? Runnable::run : call.loop::execute);
                }
            }
        }
    }
}
