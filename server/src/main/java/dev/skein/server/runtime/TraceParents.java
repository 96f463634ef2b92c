package dev.skein.server.runtime;

import com.google.protobuf.ByteString;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.MessageBodyOrBuilder;
import java.util.Optional;
import java.util.regex.Pattern;

/** The W3C trace context of a message, which is its header {@code traceparent}. Stateless. */
public final class TraceParents {

    public static final String HEADER = "traceparent";

    /** Version, trace id, parent id and flags. */
    private static final Pattern FORMAT = Pattern.compile("00-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}");

    private TraceParents() {}

    public static boolean isValid(String value) {
        return !value.isEmpty() && FORMAT.matcher(value).matches();
    }

    /** Empty unless it has a valid one. */
    public static Optional<String> of(MessageBodyOrBuilder message) {
        return message.getHeadersList().stream()
                .filter(header -> header.getKey().equals(HEADER))
                .map(header -> header.getValue().toStringUtf8())
                .filter(TraceParents::isValid)
                .findFirst();
    }

    /** Adds a valid one to a message that is no change and has none. The standard says to ignore an invalid one. */
    public static void add(MessageBody.Builder message, String value) {
        if (isValid(value)
                && !message.hasChange()
                && message.getHeadersCount() < Limits.HEADERS_MAX
                && of(message).isEmpty()) {
            message.addHeaders(Header.newBuilder().setKey(HEADER).setValue(ByteString.copyFromUtf8(value)));
        }
    }

    /** Of a valid one. */
    public static String traceId(String value) {
        return value.substring(3, 35);
    }
}
