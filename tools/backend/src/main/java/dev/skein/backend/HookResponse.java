package dev.skein.backend;

import dev.skein.core.Checks;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/**
 * A hook's decision. Send {@link #toJson} with the status 200. A detail that the event does not use makes the response
 * invalid. Values of the type {@code Object} are anything that Jackson can write as JSON. Immutable.
 */
public final class HookResponse {

    private final String kind;
    private final ObjectNode fields;

    private HookResponse(String kind, ObjectNode fields) {
        this.kind = kind;
        this.fields = fields;
    }

    /** Approves the event. For connect, name the user with {@link #withUser}, or the client is a guest. */
    public static HookResponse approve() {
        return new HookResponse("result", Json.MAPPER.createObjectNode());
    }

    /** Refuses the event. The client gets this error, whose code is 400 to 1999. */
    public static HookResponse refuse(int code, String message) {
        Checks.check(code >= 400 && code <= 1_999, "code", code, "400 to 1999");
        return new HookResponse(
                "error", Json.MAPPER.createObjectNode().put("code", code).put("message", message));
    }

    /** Ends the connection, with a code from 3000 to 4999. */
    public static HookResponse disconnect(int code, String reason) {
        Checks.check(code >= 3_000 && code <= 4_999, "code", code, "3000 to 4999");
        return new HookResponse(
                "disconnect", Json.MAPPER.createObjectNode().put("code", code).put("reason", reason));
    }

    /** In connect: who the client is. */
    public HookResponse withUser(String user) {
        return with("user", user);
    }

    /** When the connection or subscription expires. */
    public HookResponse withExpiry(Instant time) {
        return with("expire_at", time.getEpochSecond());
    }

    /** In the refresh events: ends the connection or subscription. */
    public HookResponse expired() {
        return with("expired", true);
    }

    /** What other clients see of the connection or subscription. */
    public HookResponse withInfo(Object info) {
        return with("info", info);
    }

    /** In publish, what is published in place of the client's payload. Otherwise a payload for the client. */
    public HookResponse withData(Object data) {
        return with("data", data);
    }

    /** In connect and refresh: stays with the connection for later hooks. No client sees it. */
    public HookResponse withMeta(Object meta) {
        return with("meta", meta);
    }

    /** In connect: subscribes the client to these channels. */
    public HookResponse withChannels(List<String> channels) {
        return with("channels", channels);
    }

    /** In publish: the message's tags. */
    public HookResponse withTags(Map<String, String> tags) {
        return with("tags", tags);
    }

    /** Any field of the result, by its name in the JSON. */
    public HookResponse with(String field, Object value) {
        Checks.check(kind.equals("result"), field, "set in a refusal", "only in an approval");
        return new HookResponse(kind, fields.deepCopy().set(field, Json.MAPPER.valueToTree(value)));
    }

    /** The body of the HTTP response. */
    public String toJson() {
        return Json.MAPPER.createObjectNode().set(kind, fields).toString();
    }
}
