package dev.skein.server.gateway.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.edge.v1.RpcPublishRequest;
import dev.skein.server.access.token.PrivateChannels;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What lets a shard recognise the retry of a client's publish, at any gateway.
 *
 * @param producer derived from the user, the channel and the client's secret, so that no client can use another's
 * @param messageId derived from all that the client sent, before a hook changes it
 * @param idleMillis for how long the shard must remember the silent producer; 0: as long as it can
 */
record Numbering(ByteString producer, long sequence, long confirmed, String messageId, long idleMillis) {

    private static final int SECRET_BYTES_MIN = 16;
    private static final int SECRET_BYTES_MAX = 64;
    private static final int ID_BYTES = 16;

    /** It is part of the secret, because a gateway of an earlier release would refuse a new field. */
    private static final Pattern KEEP_SECONDS = Pattern.compile(";keep=(\\d{1,9})$");

    /** The largest integer that JavaScript represents exactly. */
    private static final long SEQUENCE_MAX = (1L << 53) - 1;

    /** @throws IllegalArgumentException if a field is out of range */
    static Numbering of(RpcPublishRequest request, String user, ByteString data) {
        int bytes = request.getProducerBytes().size();
        long sequence = request.getSequence();
        long confirmed = request.getConfirmed();
        Checks.check(
                bytes >= SECRET_BYTES_MIN && bytes <= SECRET_BYTES_MAX,
                "producer",
                bytes + " bytes",
                SECRET_BYTES_MIN + " to " + SECRET_BYTES_MAX + " random bytes");
        Checks.check(sequence >= 1 && sequence <= SEQUENCE_MAX, "sequence", sequence, "1 to 2^53-1");
        Checks.check(confirmed >= 0 && confirmed < sequence, "confirmed", confirmed, "0 to " + (sequence - 1));
        Checks.check(!request.getEphemeral(), "ephemeral", true, "false with a producer");
        String channel = ChannelName.parse(PrivateChannels.normalize(request.getChannel()))
                .full();
        HashFunction keyed = Hashing.hmacSha256(request.getProducerBytes().toByteArray());
        byte[] producer = keyed.hashString(channel + '\0' + user, UTF_8).asBytes();
        byte[] id = keyed.newHasher()
                .putBytes(producer)
                .putLong(sequence)
                .putBytes(data.asReadOnlyByteBuffer())
                .putBytes(request.getChange().toByteArray())
                .hash()
                .asBytes();
        // The ids of dead letters begin with another byte.
        producer[0] = 0;
        Matcher keep = KEEP_SECONDS.matcher(request.getProducer());
        return new Numbering(
                ByteString.copyFrom(producer, 0, ID_BYTES),
                sequence,
                confirmed,
                HexFormat.of().formatHex(id, 0, ID_BYTES),
                keep.find() ? 1_000 * Long.parseLong(keep.group(1)) : 0);
    }

    /** Numbers the section of this message. */
    void applyTo(Section.Builder section) {
        section.setProducer(producer)
                .setFirstSequence(sequence)
                .setConfirmedSequence(confirmed)
                .setProducerIdleMs(idleMillis)
                .setCompareIds(true);
    }
}
