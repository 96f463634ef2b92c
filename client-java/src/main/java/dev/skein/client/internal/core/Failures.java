package dev.skein.client.internal.core;

import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.wire.Errors;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Translates failures from the wire into the client's own, in one place. */
public final class Failures {

    /** The likely cause and next step when a node is reachable and still cannot answer. */
    public static final String QUORUM_HINT = "the cluster may have no quorum: check with `skein status`"
            + " that a majority of its nodes are running and connected";

    /** Reasons that a cluster without a quorum keeps giving. */
    private static final Set<Reason> NO_QUORUM = EnumSet.of(
            Reason.NO_LEADER, Reason.NOT_LEADER, Reason.READ_NOT_CONFIRMED, Reason.DEADLINE, Reason.OUTCOME_UNKNOWN);

    private static final int CAUSES_MAX = 16;

    private Failures() {}

    /** The exception that an application sees for this error. */
    public static SkeinException of(Error error) {
        return new SkeinException(reasonOf(error), error.getText(), adviceOf(error), metadataOf(error));
    }

    private static Map<String, String> metadataOf(Error error) {
        Map<String, String> metadata = new HashMap<>(error.getMetadataMap());
        Reason reason = reasonOf(error);
        if (error.getRetryAfterMs() > 0 && (reason == Reason.SLOW_MODE || reason == Reason.QUOTA_EXCEEDED)) {
            metadata.put("retry_after_ms", Integer.toString(error.getRetryAfterMs()));
        }
        return metadata;
    }

    /** The same, for a request of which an earlier attempt may have taken effect. */
    static SkeinException afterUnknownAttempt(Error error) {
        return new SkeinException(reasonOf(error), error.getText(), RetryAdvice.WITH_MESSAGE_ID, metadataOf(error));
    }

    /** The exception for a failed call: ours if the server said so, else that the node couldn't be reached. */
    public static SkeinException of(Throwable failure) {
        if (failure instanceof SkeinException known) {
            return known;
        }
        Error error = Errors.fromThrowable(failure);
        if (error != null) {
            return of(error);
        }
        for (Throwable cause : causes(failure)) {
            if (cause instanceof SkeinException known) {
                return known;
            }
            if (cause instanceof java.lang.Error) {
                return defect(cause);
            }
        }
        Status status = Status.fromThrowable(failure);
        String text = Objects.requireNonNullElse(
                status.getDescription(), status.getCode().name());
        return new SkeinException(Reason.UNAVAILABLE, text, RetryAdvice.SAFE, Map.of());
    }

    /** Why a stream that was meant to stay open has ended. */
    public static SkeinException ofStream(Status status, Metadata trailers) {
        return status.isOk()
                ? new SkeinException(Reason.UNAVAILABLE, "the node ended the stream", false)
                : of(status.asRuntimeException(trailers));
    }

    /** The exception for something that the client's own code should never throw. The outcome is unknown. */
    public static SkeinException defect(Throwable thrown) {
        SkeinException defect =
                new SkeinException(Reason.INTERNAL, "unexpected error inside the Skein client: " + thrown, true);
        defect.initCause(thrown);
        return defect;
    }

    /** Whether {@link #defect} made this exception. */
    public static boolean isDefect(SkeinException failure) {
        return failure.reason() == Reason.INTERNAL && failure.getCause() != null;
    }

    /** The exception for calls that a closed client refuses or abandons. */
    public static SkeinException clientClosed() {
        return new SkeinException(Reason.CLIENT_CLOSED, "the client was closed", RetryAdvice.NEVER, Map.of());
    }

    /** The last refusal of a request that was retried until its timeout, with the likely cause. */
    public static SkeinException afterTimeout(SkeinException last) {
        return NO_QUORUM.contains(last.reason())
                ? new SkeinException(
                        last.reason(),
                        text(last).replaceAll("\\.$", "") + "; " + QUORUM_HINT,
                        last.advice(),
                        last.metadata())
                : last;
    }

    /** The message without the reason in front of it. */
    public static String text(SkeinException failure) {
        String message = String.valueOf(failure.getMessage());
        String prefix = failure.reason() + ": ";
        return message.startsWith(prefix) ? message.substring(prefix.length()) : message;
    }

    /** Why an attempt to connect failed, with the endpoint named once. */
    public static String textAt(String endpoint, SkeinException failure) {
        String text = text(failure);
        return text.startsWith(endpoint + ": ") ? text : endpoint + ": " + failure.getMessage();
    }

    /** A throwable and its causes, outermost first; empty for null. */
    public static List<Throwable> causes(@Nullable Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
    }

    /** What the catalogue says about retrying. */
    static RetryClass retryClass(Error error) {
        return Errors.retryClass(error.getReason());
    }

    /** The reason by name; names are API. */
    public static Reason reasonOf(Error error) {
        try {
            return Reason.valueOf(Errors.shortName(error.getReason()));
        } catch (IllegalArgumentException newerThanThisClient) {
            return Reason.UNKNOWN;
        }
    }

    private static RetryAdvice adviceOf(Error error) {
        return switch (retryClass(error)) {
            case RETRY_CLASS_SAME_TARGET, RETRY_CLASS_OTHER_TARGET, RETRY_CLASS_AFTER_RESUME -> RetryAdvice.SAFE;
            case RETRY_CLASS_UNKNOWN_OUTCOME -> RetryAdvice.WITH_MESSAGE_ID;
            default -> RetryAdvice.NEVER;
        };
    }
}
