package dev.skein.replication.shard;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.wire.WireReader;

/** Checks that apply and every subscriber can decode a message body, without building the message. */
final class BodyShape {

    private static final int MESSAGE_ID = bytesTag(MessageBody.MESSAGE_ID_FIELD_NUMBER);
    private static final int HEADERS = bytesTag(MessageBody.HEADERS_FIELD_NUMBER);
    private static final int KEY = bytesTag(MessageBody.KEY_FIELD_NUMBER);
    private static final int CHANGE = bytesTag(MessageBody.CHANGE_FIELD_NUMBER);
    private static final int USER = bytesTag(MessageBody.USER_FIELD_NUMBER);
    private static final int MENTIONS = bytesTag(MessageBody.MENTIONS_FIELD_NUMBER);
    private static final int HEADER_KEY = bytesTag(Header.KEY_FIELD_NUMBER);

    private BodyShape() {}

    static boolean isValid(ByteString body) {
        byte[] bytes = body.toByteArray();
        WireReader in = new WireReader(bytes, 0, bytes.length);
        try {
            for (int tag = in.tag(); tag != 0; tag = in.tag()) {
                if (tag == MESSAGE_ID || tag == KEY || tag == USER || tag == MENTIONS) {
                    skipText(in, bytes);
                } else if (tag == CHANGE) {
                    int length = in.length();
                    var _ = Change.parseFrom(in.slice(in.position() - length, in.position()));
                } else if (tag == HEADERS) {
                    int length = in.length();
                    skipHeader(new WireReader(bytes, in.position() - length, in.position()), bytes);
                } else {
                    in.skip(tag);
                }
            }
            return true;
        } catch (InvalidProtocolBufferException malformed) {
            return false;
        }
    }

    private static void skipHeader(WireReader in, byte[] bytes) throws InvalidProtocolBufferException {
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            if (tag == HEADER_KEY) {
                skipText(in, bytes);
            } else {
                in.skip(tag);
            }
        }
    }

    private static void skipText(WireReader in, byte[] bytes) throws InvalidProtocolBufferException {
        int length = in.length();
        int end = in.position();
        int at = end - length;
        while (at < end && bytes[at] >= 0) {
            at++;
        }
        if (at < end && !in.slice(at, end).isValidUtf8()) {
            throw new InvalidProtocolBufferException("not UTF-8");
        }
    }

    private static int bytesTag(int field) {
        return field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }
}
