package dev.skein.server.gateway.protocol;

import dev.skein.proto.edge.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.wire.Errors;
import java.util.stream.Stream;

/** Codes of refused commands; their numbers are the protocol's. */
public enum Refusal {
    INTERNAL(100, true, "internal server error", Reason.REASON_INTERNAL),
    UNAUTHORIZED(101, false, "unauthorized", Reason.REASON_UNAUTHENTICATED),
    UNKNOWN_CHANNEL(102, false, "unknown channel", Reason.REASON_UNKNOWN_NAMESPACE),
    PERMISSION_DENIED(103, false, "permission denied", Reason.REASON_PERMISSION_DENIED),
    METHOD_NOT_FOUND(104, false, "method not found", Reason.REASON_NOT_FOUND),
    ALREADY_SUBSCRIBED(105, false, "already subscribed", Reason.REASON_ALREADY_EXISTS),
    LIMIT_EXCEEDED(106, false, "limit exceeded", Reason.REASON_ROOM_LIMIT),
    BAD_REQUEST(107, false, "bad request", Reason.REASON_INVALID_ARGUMENT),
    NOT_AVAILABLE(108, false, "not available", Reason.REASON_CHANGES_OFF),
    TOKEN_EXPIRED(109, false, "token expired", Reason.REASON_CREDENTIAL_EXPIRED),
    EXPIRED(110, false, "expired", Reason.REASON_CREDENTIAL_EXPIRED),
    TOO_MANY_REQUESTS(111, true, "too many requests", Reason.REASON_OVERLOADED),
    UNRECOVERABLE_POSITION(112, false, "unrecoverable position", Reason.REASON_POSITION_LOST),
    OUT_OF_SEQUENCE(190, false, "out of sequence", Reason.REASON_SEQUENCE_GAP),
    SEQUENCE_USED(191, false, "sequence used", Reason.REASON_SEQUENCE_REUSED),
    TARGET_NOT_FOUND(192, false, "target not found", Reason.REASON_TARGET_NOT_FOUND),
    NOT_AUTHOR(193, false, "not the author", Reason.REASON_NOT_AUTHOR),
    VERSION_CONFLICT(194, false, "version conflict", Reason.REASON_VERSION_CONFLICT),
    TOO_MANY_CHANGES(195, false, "too many changes", Reason.REASON_TOO_MANY_CHANGES),
    SLOW_MODE(196, false, "slow mode", Reason.REASON_SLOW_MODE),
    NOT_PARTICIPANT(197, false, "not a participant", Reason.REASON_NOT_PARTICIPANT),
    MUTED(198, false, "muted", Reason.REASON_MUTED),
    ROOM_CONFLICT(199, false, "room conflict", Reason.REASON_ROOM_CONFLICT);

    private final int code;
    private final boolean temporary;
    private final String text;

    /** Of the reasons that share this code, the one that stands for it in the error catalogue. */
    private final Reason reason;

    Refusal(int code, boolean temporary, String text, Reason reason) {
        this.code = code;
        this.temporary = temporary;
        this.text = text;
        this.reason = reason;
    }

    /** As it is sent, in the protocol's words. */
    public Error error() {
        return error(text);
    }

    /** As it is sent, with the words of whoever refused. */
    public Error error(String message) {
        return Error.newBuilder()
                .setCode(code)
                .setMessage(message)
                .setTemporary(temporary)
                .build();
    }

    /** The catalogue's reason for an error that the gateway has made. */
    public static Reason reasonOf(Error error) {
        return Stream.of(values())
                .filter(refusal -> refusal.code == error.getCode())
                .findFirst()
                .orElse(INTERNAL)
                .reason;
    }

    /** What a refusal of the service is here. */
    public static Error of(dev.skein.proto.error.v1.Error refused) {
        Error error = of(refused.getReason()).error(refused.getText());
        boolean isLimit =
                refused.getReason() == Reason.REASON_QUOTA_EXCEEDED || refused.getReason() == Reason.REASON_SLOW_MODE;
        return isLimit
                ? error.toBuilder().setRetryAfterMs(refused.getRetryAfterMs()).build()
                : error;
    }

    public static Refusal of(Reason reason) {
        return switch (reason) {
            case REASON_INVALID_ARGUMENT, REASON_INVALID_CHANNEL, REASON_MESSAGE_TOO_LARGE, REASON_BATCH_TOO_LARGE ->
                BAD_REQUEST;
            case REASON_UNKNOWN_NAMESPACE -> UNKNOWN_CHANNEL;
            case REASON_PERMISSION_DENIED -> PERMISSION_DENIED;
            case REASON_UNAUTHENTICATED -> UNAUTHORIZED;
            case REASON_CREDENTIAL_EXPIRED -> TOKEN_EXPIRED;
            case REASON_OVERLOADED, REASON_QUOTA_EXCEEDED, REASON_DISK_FULL, REASON_TOO_MANY_MEMBERS ->
                TOO_MANY_REQUESTS;
            case REASON_PRESENCE_OFF, REASON_CHANGES_OFF, REASON_PARTICIPANTS_OFF, REASON_FEATURE_LEVEL_TOO_LOW ->
                NOT_AVAILABLE;
            case REASON_TOO_MANY_SUBSCRIPTIONS, REASON_ROOM_LIMIT, REASON_STORAGE_QUOTA_EXCEEDED -> LIMIT_EXCEEDED;
            case REASON_WRONG_EPOCH, REASON_FUTURE_POSITION, REASON_POSITION_LOST -> UNRECOVERABLE_POSITION;
            case REASON_SEQUENCE_GAP, REASON_UNKNOWN_PRODUCER -> OUT_OF_SEQUENCE;
            case REASON_SEQUENCE_REUSED, REASON_SEQUENCE_TOO_OLD -> SEQUENCE_USED;
            case REASON_TARGET_NOT_FOUND -> TARGET_NOT_FOUND;
            case REASON_NOT_AUTHOR -> NOT_AUTHOR;
            case REASON_VERSION_CONFLICT -> VERSION_CONFLICT;
            case REASON_TOO_MANY_CHANGES -> TOO_MANY_CHANGES;
            case REASON_SLOW_MODE -> SLOW_MODE;
            case REASON_NOT_PARTICIPANT -> NOT_PARTICIPANT;
            case REASON_MUTED -> MUTED;
            case REASON_ROOM_CONFLICT -> ROOM_CONFLICT;
            // The catalogue advises no retry, but the client is not at fault, and an SDK would give up for good.
            case REASON_UNSPECIFIED,
                    REASON_NAMESPACE_RESTORING,
                    REASON_REVOCATION_PENDING,
                    REASON_PROTOCOL_VIOLATION,
                    REASON_CLUSTER_MISMATCH,
                    REASON_DUPLICATE_NODE,
                    REASON_IDENTITY_REFUSED -> INTERNAL;
            default -> Errors.retryClass(reason) == RetryClass.RETRY_CLASS_NEVER ? BAD_REQUEST : INTERNAL;
        };
    }
}
