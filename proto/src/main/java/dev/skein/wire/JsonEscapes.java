package dev.skein.wire;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import java.util.List;

/** How much text grows as a JSON string, at most. Pages count it, because a control character takes six bytes. */
public final class JsonEscapes {

    /** The most bytes that one byte becomes. */
    public static final int GROWTH_MAX = 6;

    private static final int CONTROL_BYTES = GROWTH_MAX - 1;

    /** An invalid byte becomes U+FFFD. */
    private static final int REPLACEMENT_BYTES = 2;

    private JsonEscapes() {}

    public static int bytes(ByteString text) {
        int ofNonAscii = text.isValidUtf8() ? 0 : REPLACEMENT_BYTES;
        int more = 0;
        for (int i = 0; i < text.size(); i++) {
            byte next = text.byteAt(i);
            if (next < 0) {
                more += ofNonAscii;
            } else if (next < ' ') {
                more += CONTROL_BYTES;
            } else if (next == '"' || next == '\\') {
                more++;
            }
        }
        return more;
    }

    /** Of headers as tags. The author's is not one. */
    public static int bytes(List<Header> headers) {
        int more = 0;
        for (Header header : headers) {
            more += header.getKey().equals(Authors.HEADER) ? 0 : bytes(header.getKeyBytes()) + bytes(header.getValue());
        }
        return more;
    }

    /** The same for a message's mentions, which browsers get as JSON inside a JSON string. */
    public static int mentionBytes(MessageBody body) {
        int bytes = 0;
        for (int i = 0; i < body.getMentionsCount(); i++) {
            bytes += 3 * (1 + bytes(body.getMentionsBytes(i)));
        }
        return bytes;
    }
}
