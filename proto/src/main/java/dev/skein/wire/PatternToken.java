package dev.skein.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.skein.proto.client.v1.PatternPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The resume token of a pattern subscription. Its size depends on the namespace's shards, not on its channels.
 *
 * <p>The bytes are a format mark, the cluster id, the pattern, the positions and a CRC32C. A position is written as
 * its difference from the one before it, because shards tend to have the same epoch and similar numbers.
 *
 * @param positions one for each shard of the namespace, in order
 */
public record PatternToken(String clusterId, String pattern, List<PatternPosition> positions) {

    /** More than the largest token, which has 1,024 shards. */
    public static final int BYTES_MAX = 48 << 10;

    /** No protobuf message begins with this byte, so no channel's token does. */
    private static final byte FORMAT = 1;

    public PatternToken {
        positions = List.copyOf(positions);
    }

    /** The token's bytes. */
    public ByteString encode() {
        ByteString.Output bytes = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, 512);
        try {
            out.writeRawByte(FORMAT);
            out.writeStringNoTag(clusterId);
            out.writeStringNoTag(pattern);
            PatternPosition before = PatternPosition.getDefaultInstance();
            for (PatternPosition position : positions) {
                out.writeSInt64NoTag(position.getEpoch() - before.getEpoch());
                out.writeSInt64NoTag(position.getIndex() - before.getIndex());
                out.writeSInt64NoTag(position.getShardSerial() - before.getShardSerial());
                out.writeSInt64NoTag(position.getTimeMs() - before.getTimeMs());
                before = position;
            }
            out.flush();
            out.writeFixed32NoTag(checksum(bytes.toByteString()));
            out.flush();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteString();
    }

    /** Empty if the bytes are damaged or are not a pattern's token. */
    public static Optional<PatternToken> decode(ByteString token) {
        int end = token.size() - Integer.BYTES;
        if (end < 1 || token.size() > BYTES_MAX || token.byteAt(0) != FORMAT) {
            return Optional.empty();
        }
        try {
            return token.substring(end).newCodedInput().readFixed32() == checksum(token.substring(0, end))
                    ? Optional.of(read(token.substring(1, end).newCodedInput()))
                    : Optional.empty();
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    private static PatternToken read(CodedInputStream in) throws IOException {
        String clusterId = in.readStringRequireUtf8();
        String pattern = in.readStringRequireUtf8();
        List<PatternPosition> positions = new ArrayList<>();
        PatternPosition.Builder position = PatternPosition.newBuilder();
        while (!in.isAtEnd()) {
            positions.add(position.setEpoch(position.getEpoch() + in.readSInt64())
                    .setIndex(position.getIndex() + in.readSInt64())
                    .setShardSerial(position.getShardSerial() + in.readSInt64())
                    .setTimeMs(position.getTimeMs() + in.readSInt64())
                    .build());
        }
        return new PatternToken(clusterId, pattern, positions);
    }

    private static int checksum(ByteString bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.asReadOnlyByteBuffer());
        return (int) crc.getValue();
    }
}
