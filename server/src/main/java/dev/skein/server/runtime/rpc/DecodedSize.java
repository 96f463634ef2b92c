package dev.skein.server.runtime.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Counts the fields of a protobuf message before it is decoded. Two bytes on the wire can become an object. */
public final class DecodedSize {

    /** The objects of a field, about. */
    private static final int FIELD_BYTES = 128;

    /** The parser refuses deeper ones. */
    private static final int DEPTH_MAX = 100;

    /** An unknown one has a map entry and several lists. */
    private static final int UNKNOWN_FIELD_BYTES = 512;

    private final int bytes;
    private long fields;
    private long unknownFields;

    private DecodedSize(int bytes) {
        this.bytes = bytes;
    }

    /** Of malformed bytes, it counts the part that the parser would decode before it fails. */
    public static DecodedSize of(ByteString message, Descriptor type) {
        DecodedSize size = new DecodedSize(message.size());
        try {
            size.count(message.newCodedInput(), type, 0);
        } catch (IOException malformed) {
            // The parser reports it.
        }
        return size;
    }

    public long heapBytes() {
        return bytes + (fields - unknownFields) * FIELD_BYTES + unknownFields * UNKNOWN_FIELD_BYTES;
    }

    /** At all depths. */
    public long fields() {
        return fields;
    }

    /** Those of them that the schema lacks, or has with another wire type. */
    public long unknownFields() {
        return unknownFields;
    }

    /** @param type null for a group, whose fields are all unknown */
    private void count(CodedInputStream in, @Nullable Descriptor type, int depth) throws IOException {
        for (int tag = in.readTag(); tag != 0 && depth <= DEPTH_MAX; tag = in.readTag()) {
            fields++;
            int wireType = WireFormat.getTagWireType(tag);
            FieldDescriptor field = type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean known = field != null
                    && (wireType == field.getLiteType().getWireType()
                            || (field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED));
            unknownFields += known ? 0 : 1;
            if (wireType == WireFormat.WIRETYPE_START_GROUP) {
                count(in, null, depth + 1);
            } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED
                    && field != null
                    && field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outer = in.pushLimit(in.readRawVarint32());
                count(in, field.getMessageType(), depth + 1);
                in.popLimit(outer);
            } else if (!in.skipField(tag)) {
                return;
            }
        }
    }
}
