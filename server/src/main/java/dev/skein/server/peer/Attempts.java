package dev.skein.server.peer;

import dev.skein.core.NodeId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.replication.ReplicationException;
import dev.skein.wire.Errors;
import io.grpc.Context;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** The retry loop of one call. Each step starts the next, so one thread at a time uses its state. */
final class Attempts<T> {
    static final long PAUSE_MILLIS = 50;

    private final PeerCalls calls;
    private final Targets targets;
    private final PeerCall<T> call;
    private final long deadlineNanos;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final Set<NodeId> tried = new HashSet<>();
    private @Nullable Error firstError;
    private boolean mayHaveTakenEffect;

    Attempts(PeerCalls calls, Targets targets, PeerCall<T> call) {
        this.calls = calls;
        this.targets = targets;
        this.call = call;
        this.deadlineNanos = calls.nanoTime() + call.timeout.toNanos();
    }

    CompletableFuture<T> start() {
        // If the client's cancellation reached the attempt, it would look like a failure of the node.
        Context.ROOT.run(this::next);
        return result;
    }

    private void next() {
        NodeId node;
        try {
            node = targets.next(tried);
        } catch (RuntimeException none) {
            Error error = PeerErrors.refusal(none).orElseGet(() -> Errors.of(Reason.REASON_NO_LEADER, none.toString()));
            retryAfterPause(error);
            return;
        }
        if (tried.contains(node)) {
            if (call.repeat == PeerCall.Repeat.ONCE_PER_NODE) {
                giveUp(Objects.requireNonNull(firstError));
                return;
            }
            tried.clear();
        }
        calls.attempt(node, call, timeLeft()).whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                failed(node, failure);
            }
        });
    }

    private void failed(NodeId node, Throwable failure) {
        Error error = call.writes ? PeerErrors.ofWrite(failure) : PeerErrors.ofRead(failure);
        if (PeerErrors.isFinal(error)) {
            refused(error);
            return;
        }
        if (calls.isCancelled()) {
            // That is no failure of the node.
            giveUp(error);
            return;
        }
        tried.add(node);
        firstError = Objects.requireNonNullElse(firstError, error);
        mayHaveTakenEffect |= call.writes && isUnknown(error);
        // A call that is not repeated needs no other target, and must not divert publishes from the leader.
        if (call.repeat != PeerCall.Repeat.NEVER || PeerErrors.leader(error).isPresent()) {
            targets.failed(node, error, PeerErrors.refusal(failure).isEmpty());
        }
        if (call.repeat == PeerCall.Repeat.ONCE_PER_NODE && timeLeft().toMillis() > 0) {
            next();
        } else {
            retryAfterPause(error);
        }
    }

    private void refused(Error error) {
        if (!mayHaveTakenEffect || call.refusedAfterUnknown == null) {
            giveUp(error);
            return;
        }
        call.refusedAfterUnknown.apply(error).ifPresentOrElse(result::complete, () -> fail(error));
    }

    private void retryAfterPause(Error error) {
        // An attempt without time for a response would turn a definite refusal into an unknown outcome.
        if (call.repeat != PeerCall.Repeat.UNTIL_TIMEOUT || timeLeft().toMillis() < 2 * PAUSE_MILLIS) {
            giveUp(error);
            return;
        }
        try {
            calls.schedule(PAUSE_MILLIS, this::next);
        } catch (RejectedExecutionException stopping) {
            giveUp(error);
        }
    }

    private void giveUp(Error last) {
        fail(
                mayHaveTakenEffect && !isUnknown(last)
                        ? Errors.of(
                                Reason.REASON_OUTCOME_UNKNOWN, "the request may still take effect: " + last.getText())
                        : last);
    }

    private void fail(Error error) {
        result.completeExceptionally(new ReplicationException(error));
    }

    private Duration timeLeft() {
        return Duration.ofNanos(deadlineNanos - calls.nanoTime());
    }

    private static boolean isUnknown(Error error) {
        return Errors.retryClass(error.getReason()) == RetryClass.RETRY_CLASS_UNKNOWN_OUTCOME;
    }
}
