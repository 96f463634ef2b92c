package dev.skein.server.runtime.rpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Estimates the heap of a protobuf message before it is decoded. Two bytes on the wire can become an object. */
public final class DecodedSize {

    /** The objects of a field, about. */
    private static final int FIELD_BYTES = 128;

    /** The parser refuses deeper ones. */
    private static final int DEPTH_MAX = 100;

    private long fields;

    private DecodedSize() {}

    /** Of malformed bytes, it counts the part that the parser would decode before it fails. */
    public static long of(CodedInputStream message, int bytes, Descriptor type) {
        DecodedSize size = new DecodedSize();
        try {
            size.count(message, type, 0);
        } catch (IOException malformed) {
            // The parser reports it.
        }
        return bytes + size.fields * FIELD_BYTES;
    }

    /** @param type null for a group, whose fields are all unknown */
    private void count(CodedInputStream in, @Nullable Descriptor type, int depth) throws IOException {
        for (int tag = in.readTag(); tag != 0 && depth <= DEPTH_MAX; tag = in.readTag()) {
            fields++;
            int wireType = WireFormat.getTagWireType(tag);
            FieldDescriptor field = type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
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
