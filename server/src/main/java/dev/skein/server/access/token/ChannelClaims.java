package dev.skein.server.access.token;

import com.google.protobuf.ByteString;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an issuer says of a session's part in one channel.
 *
 * @param info what others are told of it; empty: nothing
 * @param data what it is told when it begins; empty: nothing
 * @param recovery whether it may go on where it was; null: as the namespace has it
 * @param positioning whether it is told where it is; null: as the namespace has it
 * @param member whether it is among the channel's members, where presence is on; null: it is
 * @param watches whether it is told who comes and goes, where presence is on; null: as it asks for, and the namespace has it
 */
public record ChannelClaims(
        ByteString info,
        ByteString data,
        @Nullable Boolean recovery,
        @Nullable Boolean positioning,
        @Nullable Boolean member,
        @Nullable Boolean watches) {

    /** Nothing in particular. */
    public static final ChannelClaims NONE =
            new ChannelClaims(ByteString.EMPTY, ByteString.EMPTY, null, null, null, null);

    /** Whether nothing said here speaks against recovery. */
    public boolean letRecover() {
        return !Boolean.FALSE.equals(recovery);
    }

    /** Whether nothing said here speaks against positions, without which nothing recovers. */
    public boolean letPosition() {
        return letRecover() || !Boolean.FALSE.equals(positioning);
    }

    /**
     * Reads them.
     *
     * @throws IllegalArgumentException naming the claim that is wrong
     */
    static ChannelClaims of(Map<?, ?> claims) {
        return new ChannelClaims(
                JsonClaims.bytes(claims, "info", "b64info"),
                JsonClaims.bytes(claims, "data", "b64data"),
                override(claims, "force_recovery"),
                override(claims, "force_positioning"),
                override(claims, "presence"),
                override(claims, "force_push_join_leave"));
    }

    private static @Nullable Boolean override(Map<?, ?> claims, String name) {
        Map<?, ?> overrides = JsonClaims.object(claims, "override");
        Object value = JsonClaims.object(overrides, name).get("value");
        if (value != null && !(value instanceof Boolean)) {
            throw JsonClaims.malformed("override." + name, "{\"value\": true or false}");
        }
        return (Boolean) value;
    }
}
