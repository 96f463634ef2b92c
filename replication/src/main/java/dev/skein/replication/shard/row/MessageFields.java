package dev.skein.replication.shard.row;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.wire.SectionView;
import dev.skein.wire.WireReader;
import java.io.IOException;

/**
 * The fields of a message body that replication looks at. A body that isn't a {@link MessageBody} has none of them: whether to
 * take it was the leader's decision, and every replica must come to the same result.
 *
 * @param messageId UTF-8, may be empty
 * @param payload application bytes
 * @param ttlMillis 0: none
 */
public record MessageFields(ByteString messageId, ByteString payload, long ttlMillis) {

    private static final int MESSAGE_ID_TAG =
            MessageBody.MESSAGE_ID_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private static final int KEY_TAG = MessageBody.KEY_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int CHANGE_TAG = MessageBody.CHANGE_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int TTL_TAG = MessageBody.TTL_MS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT;

    private static final MessageFields NONE = new MessageFields(ByteString.EMPTY, ByteString.EMPTY, 0);

    public static MessageFields of(ByteString body) {
        CodedInputStream input = body.newCodedInput();
        input.enableAliasing(true);
        try {
            return read(input);
        } catch (IOException notAMessageBody) {
            return NONE;
        }
    }

    /** Only the id of a section's message, by a reader of the section. */
    public static ByteString messageId(SectionView section, int ordinal, WireReader reader) {
        return bytes(MESSAGE_ID_TAG, section, ordinal, reader);
    }

    /** Whether the message has the field that makes it a change. */
    public static boolean hasChange(SectionView section, int ordinal) {
        return has(CHANGE_TAG, section, ordinal, section.reader());
    }

    public static boolean hasHeaders(SectionView section, int ordinal, WireReader reader) {
        return has(
                MessageBody.HEADERS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED, section, ordinal, reader);
    }

    /** Whether a user chose the message's id. */
    public static boolean hasIdByUser(SectionView section, int ordinal, WireReader reader) {
        return has(MessageBody.ID_BY_USER_FIELD_NUMBER << 3, section, ordinal, reader);
    }

    private static boolean has(int wanted, SectionView section, int ordinal, WireReader reader) {
        section.body(ordinal, reader);
        try {
            for (int tag = reader.tag(); tag != 0; tag = reader.tag()) {
                if (tag == wanted) {
                    return true;
                }
                reader.skip(tag);
            }
            return false;
        } catch (IOException notAMessageBody) {
            return false;
        }
    }

    /** All fields, sharing the body's bytes. */
    public static MessageBody decode(ByteString body) {
        CodedInputStream input = body.newCodedInput();
        input.enableAliasing(true);
        try {
            return MessageBody.parseFrom(input);
        } catch (IOException notAMessageBody) {
            return MessageBody.getDefaultInstance();
        }
    }

    /** Only the key. */
    public static ByteString key(SectionView section, int ordinal, WireReader reader) {
        return bytes(KEY_TAG, section, ordinal, reader);
    }

    /** Only the time to live. */
    public static long ttlMillis(SectionView section, int ordinal, WireReader reader) {
        return number(MessageBody.TTL_MS_FIELD_NUMBER, section, ordinal, reader);
    }

    /** Only one field that holds a number. */
    public static long number(int field, SectionView section, int ordinal, WireReader reader) {
        section.body(ordinal, reader);
        long number = 0;
        try {
            for (int tag = reader.tag(); tag != 0; tag = reader.tag()) {
                if (tag == (field << 3 | WireFormat.WIRETYPE_VARINT)) {
                    number = reader.varint();
                } else {
                    reader.skip(tag);
                }
            }
            return number;
        } catch (IOException notAMessageBody) {
            return 0;
        }
    }

    private static ByteString bytes(int wanted, SectionView section, int ordinal, WireReader reader) {
        section.body(ordinal, reader);
        ByteString value = ByteString.EMPTY;
        try {
            for (int tag = reader.tag(); tag != 0; tag = reader.tag()) {
                if (tag == wanted) {
                    int length = reader.length();
                    value = reader.slice(reader.position() - length, reader.position());
                } else {
                    reader.skip(tag);
                }
            }
            return value;
        } catch (IOException notAMessageBody) {
            return ByteString.EMPTY;
        }
    }

    private static MessageFields read(CodedInputStream input) throws IOException {
        ByteString messageId = ByteString.EMPTY;
        ByteString payload = ByteString.EMPTY;
        long ttl = 0;
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            int field = WireFormat.getTagFieldNumber(tag);
            int type = WireFormat.getTagWireType(tag);
            if (field == MessageBody.MESSAGE_ID_FIELD_NUMBER && type == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                messageId = input.readBytes();
            } else if (field == MessageBody.PAYLOAD_FIELD_NUMBER && type == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                payload = input.readBytes();
            } else if (field == MessageBody.TTL_MS_FIELD_NUMBER && type == WireFormat.WIRETYPE_VARINT) {
                ttl = input.readRawVarint64();
            } else if (!input.skipField(tag)) {
                return NONE;
            }
        }
        return new MessageFields(messageId, payload, ttl);
    }
}
