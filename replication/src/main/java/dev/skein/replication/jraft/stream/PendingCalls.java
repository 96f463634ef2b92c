package dev.skein.replication.jraft.stream;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.replication.jraft.AnswerTimes;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Calls of one stream that have no answer yet. Every call ends exactly once: with a response, at its deadline, or when the
 * stream ends. Callbacks run on the executor that they name, unless a {@link LoopCallback} declines it.
 */
final class PendingCalls {

    /** An answer later than this tells nothing new. */
    private static final long GIVEN_UP_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The longest round trip that the links are timed for, and some time to respond. */
    static final long TIMELY_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    /** How long an append waits at least after the response to one ahead of it. */
    static final long QUEUED_APPEND_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final String peer;
    private final Executor fallback;
    private final AnswerTimes times;
    private final AtomicLong nextId = new AtomicLong(1);
    private final Map<Long, Call> calls = new ConcurrentHashMap<>();
    /** Calls of kind SLEEP, which have no deadline. Each group has at most one. */
    private final Map<Long, Call> sleeps = new ConcurrentHashMap<>();

    private volatile @Nullable RemotingException ended;

    /** Owned by the stream's event loop. */
    private OptionalLong lateProofNanos = OptionalLong.empty();

    /** The round trip of the last ping. */
    private volatile long pingNanos;

    /** When those were asked whom nobody waits for any more: their answers still tell how long answers take. */
    private final Map<Long, Long> givenUp = new ConcurrentHashMap<>();

    /** The first call that has moved up in the link's queue since the last {@link #expire}; 0 if none has. */
    private final AtomicLong firstAdvanced = new AtomicLong();

    /** Of the quick calls and pings since {@link #takeRoundTripNanos}. */
    private final AtomicLong shortestNanos = new AtomicLong(Long.MAX_VALUE);

    private record Call(LinkFrame.Kind kind, InvokeCallback callback, long askedNanos, long deadlineNanos) {

        Call restartedAt(long nowNanos) {
            return new Call(kind, callback, askedNanos, nowNanos + QUEUED_APPEND_NANOS);
        }

        /** Whether the answer needs little more than the way there and back. */
        boolean isQuick() {
            return kind == LinkFrame.Kind.HEARTBEAT
                    || kind == LinkFrame.Kind.BEAT
                    || kind == LinkFrame.Kind.PRE_VOTE_OR_VOTE;
        }
    }

    /**
     * @param fallback runs callbacks that name no executor, or one that is too busy: a lost callback would stop a replicator
     */
    PendingCalls(String peer, Executor fallback, AnswerTimes times) {
        this.peer = peer;
        this.fallback = fallback;
        this.times = times;
    }

    /**
     * Registers a call.
     *
     * @return its id
     * @throws RemotingException when the stream has ended or too many calls wait
     */
    long add(LinkFrame.Kind kind, InvokeCallback callback, long deadlineNanos) throws RemotingException {
        if (calls.size() >= LinkLimits.CALLS_MAX) {
            throw new RemotingException("too many unanswered calls to " + peer);
        }
        long id = nextId.getAndIncrement();
        (kind == LinkFrame.Kind.SLEEP ? sleeps : calls)
                .put(id, new Call(kind, callback, times.askedNanos(), deadlineNanos));
        RemotingException cause = ended;
        if (cause != null && withdraw(id)) {
            throw cause;
        }
        return id;
    }

    /** Forgets a call whose frame was not sent; false when the call has ended meanwhile. */
    boolean withdraw(long id) {
        return remove(id) != null;
    }

    boolean isSleeping(long id) {
        return sleeps.containsKey(id);
    }

    private @Nullable Call remove(long id) {
        Call call = calls.remove(id);
        return call != null ? call : sleeps.remove(id);
    }

    /** Completes a call, and returns whether the response shows that the peer still receives requests. */
    boolean answer(LinkFrame response) {
        Call call = remove(response.getCallId());
        Long asked = call == null ? givenUp.remove(response.getCallId()) : call.isQuick() ? call.askedNanos : null;
        if (asked != null) {
            times.answered(asked);
        }
        if (call != null && call.kind == LinkFrame.Kind.APPEND_ENTRIES) {
            advanced(response.getCallId() + 1);
        }
        if (call != null && (call.isQuick() || call.kind == LinkFrame.Kind.PING)) {
            shortestNanos.accumulateAndGet(times.askedNanos() - call.askedNanos, Math::min);
        }
        if (call != null && !completeHere(call, response)) {
            run(call, () -> complete(call, response));
        }
        boolean timely = call != null && isTimely(call, times.askedNanos() - call.askedNanos);
        if (asked != null && !timely) {
            lateProofNanos = OptionalLong.of(Math.min(asked + TIMELY_NANOS, times.askedNanos()));
        }
        return timely;
    }

    /**
     * When the last late response to a heartbeat or vote was due. It proves as much as a timely one would have then.
     * On a lossy link, all responses of a second can be late.
     */
    OptionalLong takeLateProofNanos() {
        OptionalLong proof = lateProofNanos;
        lateProofNanos = OptionalLong.empty();
        return proof;
    }

    /** Bytes of this call, or of one ahead of it, have reached the peer. */
    void advanced(long callId) {
        firstAdvanced.compareAndSet(0, callId);
    }

    /** The shortest round trip since this was last called. */
    OptionalLong takeRoundTripNanos() {
        long shortest = shortestNanos.getAndSet(Long.MAX_VALUE);
        return shortest == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(shortest);
    }

    /** A ping is compared with the previous one, so that a link that is always slow stays reachable. */
    private boolean isTimely(Call call, long roundTripNanos) {
        long limit = TIMELY_NANOS;
        if (call.kind == LinkFrame.Kind.PING) {
            limit += pingNanos;
            pingNanos = roundTripNanos;
        }
        return roundTripNanos <= limit;
    }

    /** Appends do not expire while the link's queue advances: sending them again would only slow the link. */
    void expire(long nowNanos) {
        long advanced = firstAdvanced.getAndSet(0);
        givenUp.values().removeIf(asked -> nowNanos - asked > GIVEN_UP_NANOS);
        calls.forEach((id, call) -> {
            if (call.kind == LinkFrame.Kind.APPEND_ENTRIES && advanced > 0 && id >= advanced) {
                calls.replace(id, call.restartedAt(nowNanos));
            } else if (nowNanos - call.deadlineNanos >= 0 && calls.remove(id) != null) {
                if (call.isQuick()) {
                    givenUp.put(id, call.askedNanos);
                }
                fail(call, new InvokeTimeoutException("no answer from " + peer + " to " + call.kind));
            }
        });
    }

    void end(RemotingException cause) {
        ended = cause;
        for (Map<Long, Call> pending : List.of(calls, sleeps)) {
            pending.forEach((id, call) -> {
                if (withdraw(id)) {
                    fail(call, cause);
                }
            });
        }
    }

    int size() {
        return calls.size();
    }

    private static boolean completeHere(Call call, LinkFrame frame) {
        if (!(call.callback instanceof LoopCallback callback)) {
            return false;
        }
        try {
            Message response = RaftResponses.parse(call.kind, frame);
            boolean quick = callback.isQuick(response);
            if (quick) {
                callback.complete(response, null);
            }
            return quick;
        } catch (InvalidProtocolBufferException reportedOnItsExecutor) {
            return false;
        }
    }

    private void complete(Call call, LinkFrame response) {
        try {
            call.callback.complete(RaftResponses.parse(call.kind, response), null);
        } catch (InvalidProtocolBufferException e) {
            call.callback.complete(null, new RemotingException("malformed response from " + peer, e));
        }
    }

    private void fail(Call call, RemotingException cause) {
        run(call, () -> call.callback.complete(null, cause));
    }

    private void run(Call call, Runnable task) {
        Executor executor = call.callback.executor();
        try {
            (executor == null ? fallback : executor).execute(task);
        } catch (RejectedExecutionException e) {
            runElsewhere(task);
        }
    }

    private void runElsewhere(Runnable task) {
        try {
            fallback.execute(task);
        } catch (RejectedExecutionException e) {
            // The links are closed, and with them every group that could wait for this.
        }
    }
}
