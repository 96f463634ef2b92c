package dev.skein.server.gateway.hook;

import static dev.skein.core.Checks.check;

import com.google.protobuf.ByteString;
import dev.skein.core.Limits;
import dev.skein.proto.edge.v1.Disconnect;
import dev.skein.proto.edge.v1.Error;
import dev.skein.proto.edge.v1.HookResponse;
import dev.skein.proto.edge.v1.HookResult;
import dev.skein.server.access.jwt.TokenTimes;
import dev.skein.server.config.HookConfig;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.gateway.protocol.BadFrameException;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.protocol.KnownFields;
import dev.skein.server.messaging.publish.PublishCheck;
import dev.skein.server.runtime.JsonText;
import java.util.Arrays;
import java.util.Base64;

/** Reads and validates the body of a hook's response. */
final class HookResponses {

    private static final int DISCONNECT_CODE_MIN = 3_000;

    private HookResponses() {}

    /**
     * Returns the backend's decision.
     *
     * @throws IllegalArgumentException if the body is invalid; the message never quotes a payload
     */
    static HookOutcome read(byte[] body, Event event) {
        // PHP and .NET backends often send a byte order mark.
        byte[] text = JsonText.hasByteOrderMark(body) ? Arrays.copyOfRange(body, 3, body.length) : body;
        HookResponse.Builder response = HookResponse.newBuilder();
        try {
            Codecs.JSON.read(text, response, KnownFields.IN_ANY_CASE);
        } catch (BadFrameException malformed) {
            throw new IllegalArgumentException(malformed.getMessage(), malformed);
        }
        if (response.hasDisconnect()) {
            return new HookOutcome.Disconnected(farewell(response.getDisconnect()));
        }
        if (response.hasError()) {
            check(response.getError().getCode() != 0, "error.code", 0, "a code, such as one from 400 to 1999");
            return new HookOutcome.Refused(response.getError());
        }
        ResponseFields.check(event, response.getResult());
        return new HookOutcome.Approved(checked(response.getResult()), response.hasResult());
    }

    /** The decision that a configured HTTP status stands for. */
    static HookOutcome of(HookConfig.StatusRefusal refusal) {
        return refusal.code() >= DISCONNECT_CODE_MIN
                ? new HookOutcome.Disconnected(new Farewell(refusal.code(), refusal.message()))
                : new HookOutcome.Refused(Error.newBuilder()
                        .setCode(refusal.code())
                        .setMessage(refusal.message())
                        .setTemporary(refusal.temporary())
                        .build());
    }

    private static Farewell farewell(Disconnect disconnect) {
        int code = disconnect.getCode();
        check(
                code >= DISCONNECT_CODE_MIN && code <= 4_999,
                "disconnect.code",
                Integer.toUnsignedString(code),
                "3000 to 4999");
        ByteString reason = disconnect.getReasonBytes();
        int end = Math.min(reason.size(), Farewell.REASON_BYTES_MAX);
        while (!reason.substring(0, end).isValidUtf8()) {
            end--;
        }
        return new Farewell(code, reason.substring(0, end).toStringUtf8());
    }

    private static HookResult checked(HookResult result) {
        long expireAt = result.getExpireAt();
        check(expireAt >= 0 && expireAt < TokenTimes.SECONDS_MAX, "expire_at", expireAt, "seconds since 1970, or 0");
        checkSize("user", result.getUserBytes(), HookLimits.USER_BYTES_MAX);
        checkSize("idempotency_key", result.getIdempotencyKeyBytes(), Limits.MESSAGE_ID_BYTES_MAX);
        checkSize("key", result.getKeyBytes(), Limits.MESSAGE_KEY_BYTES_MAX);
        check(
                result.getTagsMap().keySet().stream().noneMatch(tag -> tag.startsWith(PublishCheck.RESERVED_HEADERS)),
                "tags",
                "a reserved name",
                "no name that begins with " + PublishCheck.RESERVED_HEADERS);
        ByteString info = result.getInfo().equals(ResponseFields.NULL) ? ByteString.EMPTY : result.getInfo();
        HookResult.Builder decoded = result.toBuilder()
                .setInfo(bytes("b64info", info, result.getB64Info()))
                .setData(bytes("b64data", result.getData(), result.getB64Data()))
                .clearB64Info()
                .clearB64Data();
        result.getSubsMap().forEach((channel, options) -> decoded.putSubs(channel, checked(options)));
        return decoded.build();
    }

    private static void checkSize(String name, ByteString value, int bytesMax) {
        check(value.size() <= bytesMax, name, value.size() + " bytes", "at most " + bytesMax);
    }

    private static ByteString bytes(String name, ByteString json, String base64) {
        try {
            return base64.isEmpty()
                    ? json
                    : ByteString.copyFrom(Base64.getDecoder().decode(base64.replaceAll("[\r\n]", "")));
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(name + ": malformed (expected: base64)", malformed);
        }
    }
}
