package dev.skein.server.peer;

import dev.skein.core.NodeId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.replication.ReplicationException;
import dev.skein.wire.Errors;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Converts the failure of a call to an error of the catalogue. */
public final class PeerErrors {
    private PeerErrors() {}

    /** The refusal inside a failed write. Without one the response was lost, and the write may have taken effect. */
    public static Error ofWrite(Throwable failure) {
        return refusal(failure).orElseGet(() -> Errors.of(Reason.REASON_OUTCOME_UNKNOWN, describe(failure)));
    }

    /** The refusal inside a failed read, or READ_NOT_CONFIRMED if the response was lost. */
    public static Error ofRead(Throwable failure) {
        return refusal(failure)
                .orElseGet(() -> Errors.of(
                        Reason.REASON_READ_NOT_CONFIRMED, "no replica of the shard responded: " + describe(failure)));
    }

    /** Whether every node would refuse the same request in the same way. */
    public static boolean isFinal(Error error) {
        RetryClass retry = Errors.retryClass(error.getReason());
        return retry == RetryClass.RETRY_CLASS_NEVER || retry == RetryClass.RETRY_CLASS_AFTER_RESUME;
    }

    /** The leader that a refusal names. */
    public static Optional<NodeId> leader(Error error) {
        String leader = error.getMetadataOrDefault("leader", "");
        return leader.isEmpty() ? Optional.empty() : Optional.of(new NodeId(leader));
    }

    /** Empty if no node has responded. */
    static Optional<Error> refusal(Throwable failure) {
        for (Throwable at = failure; at != null; at = at.getCause()) {
            if (at instanceof ReplicationException refused) {
                return Optional.of(refused.error());
            }
        }
        return Optional.ofNullable(Errors.fromThrowable(failure));
    }

    private static String describe(Throwable failure) {
        Throwable cause = failure instanceof CompletionException
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
        return Objects.requireNonNullElseGet(cause.getMessage(), cause::toString);
    }
}
