package dev.skein.server.gateway.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import tools.jackson.core.JsonGenerator;

/** Writes the fields whose bytes are JSON already. */
final class RawJson {

    private RawJson() {}

    /** Copies a JSON value as bytes, on one line. A line break can only stand between tokens, so nothing is lost. */
    static void write(JsonGenerator out, ByteString value) throws IOException {
        byte[] json = value.toByteArray();
        if (out.streamWriteOutputTarget() instanceof OutputStream stream && isOneLineOfText(json)) {
            out.writeRawValue("");
            out.flush();
            stream.write(json);
        } else {
            out.writeRawValue(
                    value.isEmpty()
                            ? "null"
                            : value.toStringUtf8().replace("\n", "").replace("\r", ""));
        }
    }

    private static boolean isOneLineOfText(byte[] json) {
        // A string is searched with vector instructions.
        String bytes = new String(json, StandardCharsets.ISO_8859_1);
        return json.length > 0
                && bytes.indexOf('\n') < 0
                && bytes.indexOf('\r') < 0
                && UnsafeByteOperations.unsafeWrap(json).isValidUtf8();
    }
}
