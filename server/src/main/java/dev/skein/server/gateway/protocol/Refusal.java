package dev.skein.server.gateway.protocol;

import dev.skein.proto.edge.v1.Error;
import dev.skein.proto.error.v1.Reason;

/** Codes of refused commands; their numbers are the protocol's. */
public enum Refusal {
    INTERNAL(100, true, "internal server error"),
    UNAUTHORIZED(101, false, "unauthorized"),
    UNKNOWN_CHANNEL(102, false, "unknown channel"),
    PERMISSION_DENIED(103, false, "permission denied"),
    METHOD_NOT_FOUND(104, false, "method not found"),
    ALREADY_SUBSCRIBED(105, false, "already subscribed"),
    LIMIT_EXCEEDED(106, false, "limit exceeded"),
    BAD_REQUEST(107, false, "bad request"),
    NOT_AVAILABLE(108, false, "not available"),
    TOKEN_EXPIRED(109, false, "token expired"),
    EXPIRED(110, false, "expired"),
    TOO_MANY_REQUESTS(111, true, "too many requests"),
    UNRECOVERABLE_POSITION(112, false, "unrecoverable position"),
    OUT_OF_SEQUENCE(190, false, "out of sequence"),
    SEQUENCE_USED(191, false, "sequence used"),
    TARGET_NOT_FOUND(192, false, "target not found"),
    NOT_AUTHOR(193, false, "not the author"),
    VERSION_CONFLICT(194, false, "version conflict"),
    TOO_MANY_CHANGES(195, false, "too many changes"),
    SLOW_MODE(196, false, "slow mode"),
    NOT_PARTICIPANT(197, false, "not a participant"),
    MUTED(198, false, "muted"),
    ROOM_CONFLICT(199, false, "room conflict");

    private final int code;
    private final boolean temporary;
    private final String text;

    Refusal(int code, boolean temporary, String text) {
        this.code = code;
        this.temporary = temporary;
        this.text = text;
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
            case REASON_TOO_MANY_SUBSCRIPTIONS, REASON_ROOM_LIMIT -> LIMIT_EXCEEDED;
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
            default -> INTERNAL;
        };
    }
}
