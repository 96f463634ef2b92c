package dev.skein.replication.consumer;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.LetterLineage;
import dev.skein.proto.replication.v1.LetterOrigin;
import dev.skein.wire.LetterIds;
import java.util.Base64;
import java.util.Optional;

/**
 * How a stored message is recognised as a dead letter. Anybody can set headers, so the proof is the producer id: nodes
 * refuse its prefix from clients, and backups keep it.
 */
public final class LetterFormat {

    /** Origins of one letter. Reached: the next letter in the chain is redacted. */
    public static final int ORIGINS_MAX = 8;

    private static final int ID_BYTES = 16;

    private LetterFormat() {}

    /** The first 16 bytes of a SHA-256, as the table of keys uses them. */
    public static ByteString hash(ByteString bytes) {
        return ByteString.copyFrom(
                Hashing.sha256().hashBytes(bytes.toByteArray()).asBytes(), 0, ID_BYTES);
    }

    /** The producer id of the letter whose identity has this hash. */
    public static ByteString id(ByteString hash) {
        return LetterIds.of(hash);
    }

    public static boolean isLetter(ByteString producer) {
        return LetterIds.isLetter(producer);
    }

    public static Header header(LetterLineage lineage) {
        return Header.newBuilder()
                .setKey(LetterIds.ORIGIN_HEADER)
                .setValue(ByteString.copyFrom(Base64.getEncoder().encode(lineage.toByteArray())))
                .build();
    }

    /** The lineage of a letter in a channel; empty if the header is missing or malformed. */
    public static Optional<LetterLineage> lineage(String channel, ByteString body) {
        try {
            return LetterIds.lineage(MessageBody.parseFrom(body)).map(stored -> resolve(stored, namespace(channel)));
        } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** The namespace of a full channel name. */
    public static String namespace(String channel) {
        return ChannelName.parse(channel).namespace();
    }

    private static LetterLineage resolve(LetterLineage stored, String namespace) {
        Checks.check(stored.getOriginsCount() <= ORIGINS_MAX, "origins", stored.getOriginsCount(), "fewer");
        LetterLineage.Builder lineage = stored.toBuilder().setExpiresMs(Math.max(0, stored.getExpiresMs()));
        for (LetterOrigin.Builder origin : lineage.getOriginsBuilderList()) {
            Checks.check(origin.getSerial() > 0, "serial", origin.getSerial(), "1 or more");
            ChannelName name = ChannelName.parse(origin.getChannel());
            origin.setChannel(origin.getLocal() ? namespace + ":" + name.name() : name.full());
        }
        return lineage.build();
    }
}
