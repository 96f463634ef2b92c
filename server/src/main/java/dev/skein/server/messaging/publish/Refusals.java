package dev.skein.server.messaging.publish;

import dev.skein.proto.error.v1.Reason;

/** What a refusal tells a lane. */
public final class Refusals {

    private Refusals() {}

    /** Nothing was proposed, and another attempt, there or elsewhere, may succeed. */
    static boolean notProposed(Reason reason) {
        return switch (reason) {
            case REASON_NOT_LEADER,
                    REASON_NO_LEADER,
                    REASON_NO_REPLICA,
                    REASON_SHARD_FENCED,
                    REASON_DRAINING,
                    REASON_STARTING,
                    REASON_OVERLOADED -> true;
            default -> false;
        };
    }

    /** It may have been proposed; nobody knows whether it commits. */
    static boolean unknown(Reason reason) {
        return switch (reason) {
            case REASON_OUTCOME_UNKNOWN, REASON_INTERNAL, REASON_DEADLINE, UNRECOGNIZED, REASON_UNSPECIFIED -> true;
            default -> false;
        };
    }

    /** The shard hasn't seen the producer's earlier publishes. */
    static boolean early(Reason reason) {
        return reason == Reason.REASON_SEQUENCE_GAP || reason == Reason.REASON_UNKNOWN_PRODUCER;
    }

    /**
     * Whether the refusal also holds for a copy of the publish that is still in transit. It does if the producer
     * sequence is consumed, because the shard then repeats its decision. Any other cause may be gone when the copy
     * arrives: a gap is filled, a disk is freed, or a channel reaches the expected serial.
     */
    static boolean coversEveryAttempt(Reason reason, CheckedPublish publish) {
        return switch (reason) {
            case REASON_SEQUENCE_REUSED,
                    REASON_SEQUENCE_TOO_OLD,
                    REASON_CONDITION_FAILED,
                    REASON_MESSAGE_ID_CONFLICT,
                    REASON_TARGET_NOT_FOUND,
                    REASON_NOT_AUTHOR,
                    REASON_VERSION_CONFLICT,
                    REASON_TOO_MANY_CHANGES -> !publish.section().producer().isEmpty();
            default -> false;
        };
    }

    /** Whether the node refused because it doesn't lead, rather than because it is busy. */
    static boolean wrongNode(Reason reason) {
        return notProposed(reason) && reason != Reason.REASON_OVERLOADED;
    }
}
