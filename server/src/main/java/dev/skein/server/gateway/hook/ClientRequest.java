package dev.skein.server.gateway.hook;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What hooks are told of the HTTP request that opened a connection.
 *
 * @param transport as in {@code HookRequest.transport}
 * @param headers those that any hook forwards, by their names in lower case
 * @param address the client's, for the audit log; null if it is unknown
 */
public record ClientRequest(
        String transport,
        Map<String, String> headers,
        @Nullable SocketAddress address) {

    public static final ClientRequest NONE = new ClientRequest("", Map.of());

    /** Values of {@code Sec-Fetch-Mode} with which a browser sends {@code Origin} to every other origin. */
    private static final Set<String> CHECKED_MODES = Set.of("cors", "same-origin", "websocket");

    public ClientRequest(String transport, Map<String, String> headers) {
        this(transport, headers, null);
    }

    public ClientRequest from(@Nullable SocketAddress client) {
        return new ClientRequest(transport, headers, client);
    }

    static ClientRequest of(String transport, HttpHeaders request, Set<String> names) {
        Map<String, String> headers = new HashMap<>();
        for (String name : mayBeForged(request) ? Set.<String>of() : names) {
            List<String> values = request.getAll(name);
            String value = String.join(name.equals("cookie") ? "; " : ", ", values);
            if (!values.isEmpty() && isSendable(value)) {
                headers.put(name, value);
            }
        }
        return new ClientRequest(transport, Map.copyOf(headers));
    }

    /**
     * An image, a link or a frame of any site makes a browser send a GET with the user's cookies and without
     * {@code Origin}, so the origin check does not see it. The URL of such a request can carry commands.
     */
    private static boolean mayBeForged(HttpHeaders request) {
        String mode = request.get("Sec-Fetch-Mode");
        return mode != null && !CHECKED_MODES.contains(mode) && !request.contains(HttpHeaderNames.ORIGIN);
    }

    static boolean isSendable(String value) {
        return value.chars().allMatch(c -> c == '\t' || (c >= ' ' && c != 0x7f && c <= 0xff));
    }

    /** Leaves out the headers, which hold credentials. */
    @Override
    public String toString() {
        return transport;
    }
}
