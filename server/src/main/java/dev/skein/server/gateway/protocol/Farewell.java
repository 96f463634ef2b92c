package dev.skein.server.gateway.protocol;

import dev.skein.proto.edge.v1.Disconnect;
import dev.skein.proto.edge.v1.Push;
import dev.skein.proto.edge.v1.Reply;

/**
 * Why a session is ended: the code says whether the client comes again by itself (3000 to 3499, 4000 to 4499) or not.
 *
 * @param reason at most {@value #REASON_BYTES_MAX} bytes, and no JSON: clients would read it
 */
public record Farewell(int code, String reason) {

    /** What fits into the frame that closes a WebSocket. */
    public static final int REASON_BYTES_MAX = 123;

    public static final Farewell TOO_BIG =
            new Farewell(1009, "message size limit: " + EdgeLimits.FRAME_BYTES_MAX + " bytes");
    public static final Farewell SHUTDOWN = new Farewell(3001, "shutdown");
    public static final Farewell INTERNAL = new Farewell(3004, "internal server error");
    public static final Farewell EXPIRED = new Farewell(3005, "connection expired");
    public static final Farewell SUBSCRIPTION_EXPIRED = new Farewell(3006, "subscription expired");
    public static final Farewell SLOW = new Farewell(3008, "slow");
    public static final Farewell INSUFFICIENT_STATE = new Farewell(3010, "insufficient state");
    public static final Farewell FORCE_RECONNECT = new Farewell(3011, "force reconnect");
    public static final Farewell NO_PONG = new Farewell(3012, "no pong");
    public static final Farewell TOO_MANY_REQUESTS = new Farewell(3013, "too many requests");
    public static final Farewell INVALID_TOKEN = new Farewell(3500, "invalid token");
    public static final Farewell BAD_REQUEST = new Farewell(3501, "bad request");
    public static final Farewell STALE = new Farewell(3502, "stale");
    public static final Farewell FORCED = new Farewell(3503, "force disconnect");
    public static final Farewell CONNECTION_LIMIT = new Farewell(3504, "connection limit");
    public static final Farewell CHANNEL_LIMIT = new Farewell(3505, "channel limit");
    public static final Farewell INAPPROPRIATE_PROTOCOL = new Farewell(3506, "inappropriate protocol");
    public static final Farewell PERMISSION_DENIED = new Farewell(3507, "permission denied");
    public static final Farewell NOT_AVAILABLE = new Farewell(3508, "not available");

    /** Whether the client connects again by itself. */
    public boolean isTemporary() {
        return code % 1_000 < 500;
    }

    /** The same code, with a short cause added to the reason. */
    public Farewell because(String cause) {
        return new Farewell(code, reason + ": " + cause);
    }

    /** As it is said where a connection can't end with a code. */
    public Reply push() {
        return Reply.newBuilder()
                .setPush(Push.newBuilder()
                        .setDisconnect(Disconnect.newBuilder().setCode(code).setReason(reason)))
                .build();
    }

    /** What the end is for a client that only listens, and can't be answered with an error. */
    public static Farewell of(dev.skein.proto.edge.v1.Error refusal) {
        return switch (refusal.getCode()) {
            case 101 -> BAD_REQUEST;
            case 103 -> PERMISSION_DENIED;
            case 109, 110 -> EXPIRED;
            case 111 -> TOO_MANY_REQUESTS;
            // Codes from 400 on are an application's own.
            default -> refusal.getCode() >= 400 && !refusal.getTemporary() ? PERMISSION_DENIED : INTERNAL;
        };
    }

    /** Code 3000 is never sent: as in Centrifugo, the client sees only that its transport has closed. */
    public boolean isSilent() {
        return code == 3000;
    }
}
