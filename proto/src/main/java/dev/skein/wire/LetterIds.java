package dev.skein.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.LetterLineage;
import java.util.Base64;
import java.util.Optional;

/**
 * What identifies a dead letter and its originals. Nodes refuse a letter's producer id from clients, so it proves that
 * a group wrote the message.
 */
public final class LetterIds {

    public static final String HEADER_PREFIX = "skein-dead-letter-";
    public static final String ORIGIN_HEADER = HEADER_PREFIX + "origin";

    private static final int ID_BYTES = 16;
    private static final ByteString PREFIX = ByteString.fromHex("dead1e77e207");

    private LetterIds() {}

    /** The id of the letter whose identity has this hash of 16 bytes. */
    public static ByteString of(ByteString hash) {
        return PREFIX.concat(hash.substring(PREFIX.size()));
    }

    public static boolean isLetter(ByteString producer) {
        return producer.size() == ID_BYTES && producer.byteAt(0) == PREFIX.byteAt(0) && producer.startsWith(PREFIX);
    }

    /** The lineage as a letter's header states it, unchecked; empty if the header is missing or malformed. */
    public static Optional<LetterLineage> lineage(MessageBody letter) {
        try {
            for (Header header : letter.getHeadersList()) {
                if (header.getKey().equals(ORIGIN_HEADER)) {
                    return Optional.of(LetterLineage.parseFrom(
                            Base64.getDecoder().decode(header.getValue().toByteArray())));
                }
            }
            return Optional.empty();
        } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
