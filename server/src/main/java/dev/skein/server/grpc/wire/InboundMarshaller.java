package dev.skein.server.grpc.wire;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.skein.proto.client.v1.ClientFrame;
import dev.skein.proto.client.v1.Publish;
import dev.skein.server.grpc.wire.Inbound.Framed;
import dev.skein.server.grpc.wire.Inbound.Malformed;
import dev.skein.server.grpc.wire.Inbound.Publishing;
import dev.skein.server.runtime.rpc.CallBytes;
import dev.skein.server.runtime.rpc.DecodedSize;
import dev.skein.wire.ByteRange;
import dev.skein.wire.SectionView;
import dev.skein.wire.WireReader;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads client frames. A publish that is written the usual way, alone in its frame and each field once, is read in place; whatever
 * else comes goes through the generated parser, so that there is one opinion on what a frame means.
 */
public enum InboundMarshaller implements Marshaller<Inbound> {
    INSTANCE;

    private static final int PUBLISH = bytesTag(ClientFrame.PUBLISH_FIELD_NUMBER);
    private static final int REQUEST_ID = numberTag(Publish.REQUEST_ID_FIELD_NUMBER);
    private static final int SECTION = bytesTag(Publish.SECTION_FIELD_NUMBER);
    private static final int TIMEOUT = numberTag(Publish.TIMEOUT_MS_FIELD_NUMBER);
    private static final int SHARDS = numberTag(Publish.SHARDS_FIELD_NUMBER);

    /** Of a publish frame, apart from its section. */
    private static final int FIELDS_BYTES_MAX = 64;

    /** A session keeps parts of its frames. Only messages need their unknown fields. */
    private static final Parser<ClientFrame> KNOWN_FIELDS = DiscardUnknownFieldsParser.wrap(ClientFrame.parser());

    /** Its call has ended, so no session gets it. */
    private static final Inbound REFUSED = new Malformed("beyond the user's memory");

    @Override
    public InputStream stream(Inbound frame) {
        throw new UnsupportedOperationException("a server sends no client frames");
    }

    @Override
    public Inbound parse(InputStream stream) {
        byte[] bytes;
        try {
            bytes = bytes(stream);
        } catch (IOException | StatusRuntimeException undecompressed) {
            return new Malformed(String.valueOf(undecompressed.getMessage()));
        }
        // A compressed frame is held in its full size until its session handles it.
        return stream instanceof KnownLength || isAdmitted(() -> bytes.length) ? parse(bytes) : REFUSED;
    }

    private static boolean isAdmitted(LongSupplier decodedBytes) {
        CallBytes.Listener limit = CallBytes.decodingLimit();
        return limit == null || limit.admitDecoded(decodedBytes.getAsLong());
    }

    static Inbound parse(byte[] bytes) {
        try {
            Inbound publishing = publishing(bytes);
            return publishing != null ? publishing : decode(bytes);
        } catch (InvalidProtocolBufferException malformed) {
            return new Malformed(String.valueOf(malformed.getMessage()));
        }
    }

    private static byte[] bytes(InputStream stream) throws IOException {
        if (!(stream instanceof KnownLength)) {
            return stream.readAllBytes();
        }
        byte[] bytes = new byte[stream.available()];
        stream.readNBytes(bytes, 0, bytes.length);
        return bytes;
    }

    private static Inbound decode(byte[] bytes) throws InvalidProtocolBufferException {
        if (!isAdmitted(() -> DecodedSize.of(UnsafeByteOperations.unsafeWrap(bytes), ClientFrame.getDescriptor())
                .heapBytes())) {
            return REFUSED;
        }
        ClientFrame frame = KNOWN_FIELDS.parseFrom(bytes);
        if (!frame.hasPublish()) {
            return new Framed(frame);
        }
        Publish publish = ClientFrame.parseFrom(bytes).getPublish();
        SectionView section = SectionView.of(publish.getSection().toByteString());
        return new Publishing(publish.getRequestId(), section, publish.getTimeoutMs(), publish.getShards());
    }

    /** Null when the frame isn't one publish, written the usual way. */
    private static @Nullable Inbound publishing(byte[] bytes) throws InvalidProtocolBufferException {
        WireReader in = new WireReader(bytes, 0, bytes.length);
        if (in.tag() != PUBLISH) {
            return null;
        }
        int length = in.length();
        int end = in.position();
        if (end != bytes.length) {
            return null;
        }
        in.reset(end - length, end);
        return publishing(bytes, in);
    }

    private static @Nullable Inbound publishing(byte[] bytes, WireReader in) throws InvalidProtocolBufferException {
        long requestId = 0;
        int timeoutMs = 0;
        int shards = 0;
        ByteRange section = null;
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            if (tag == REQUEST_ID) {
                requestId = in.strictVarint();
            } else if (tag == SECTION && section == null) {
                int length = in.length();
                section = new ByteRange(bytes, in.position() - length, in.position());
            } else if (tag == TIMEOUT) {
                timeoutMs = (int) in.varint();
            } else if (tag == SHARDS) {
                shards = (int) in.varint();
            } else {
                return null;
            }
        }
        // The section keeps its whole frame in memory, but counts only for its own bytes.
        return section == null || bytes.length - section.size() > FIELDS_BYTES_MAX
                ? null
                : new Publishing(requestId, SectionView.fromClient(section), timeoutMs, shards);
    }

    private static int bytesTag(int field) {
        return field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }

    private static int numberTag(int field) {
        return field << 3 | WireFormat.WIRETYPE_VARINT;
    }
}
