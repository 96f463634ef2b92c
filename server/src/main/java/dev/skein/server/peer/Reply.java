package dev.skein.server.peer;

import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.wire.Errors;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers a unary call with a value, or with the refusal that an exception stands for. */
public final class Reply {

    private static final Logger log = LoggerFactory.getLogger(Reply.class);

    private Reply() {}

    /** Responds with a value that is available at once. */
    public static <T> void now(StreamObserver<T> caller, Supplier<T> answer) {
        async(caller, () -> CompletableFuture.completedFuture(answer.get()));
    }

    /** Responds with a value whose supplier may wait, as {@link Blocking} describes. */
    public static <T> void blocking(StreamObserver<T> caller, Supplier<T> answer) {
        async(caller, () -> Blocking.supply(answer));
    }

    /** Responds when the future completes. */
    public static <T> void async(StreamObserver<T> caller, Supplier<CompletableFuture<T>> answer) {
        try {
            answer.get().whenComplete((value, failure) -> {
                if (failure == null) {
                    caller.onNext(value);
                    caller.onCompleted();
                } else {
                    refuse(caller, failure);
                }
            });
        } catch (RuntimeException refused) {
            refuse(caller, refused);
        }
    }

    /** What our own exceptions mean to a caller; anything unforeseen is a defect and is logged. */
    public static ReplicationException asRefusal(Throwable failure) {
        for (Throwable at = failure; at != null; at = at.getCause()) {
            if (at instanceof ReplicationException refused) {
                return refused;
            }
            if (at instanceof IllegalArgumentException invalid) {
                return refusal(Reason.REASON_INVALID_ARGUMENT, String.valueOf(invalid.getMessage()));
            }
            if (at instanceof RejectedExecutionException full) {
                return overloaded(full);
            }
            if (at instanceof TimeoutException) {
                return refusal(
                        Reason.REASON_OUTCOME_UNKNOWN, "the change is committed, but this node has not applied it yet");
            }
        }
        log.error("an admin call failed unexpectedly", failure);
        return refusal(Reason.REASON_INTERNAL, String.valueOf(failure));
    }

    private static void refuse(StreamObserver<?> caller, Throwable failure) {
        Error error = asRefusal(failure).error();
        caller.onError(Errors.toStatus(error));
    }

    private static ReplicationException refusal(Reason reason, String text) {
        return new ReplicationException(Errors.of(reason, text));
    }

    /** Work that a full queue refused. */
    private static ReplicationException overloaded(RejectedExecutionException full) {
        ReplicationException refusal = new ReplicationException(
                Errors.of(Reason.REASON_OVERLOADED, "too many dumps are running on this node; try again later"));
        refusal.initCause(full);
        return refusal;
    }
}
