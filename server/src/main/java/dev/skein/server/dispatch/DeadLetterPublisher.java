package dev.skein.server.dispatch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.consumer.DeadLetters;
import dev.skein.server.loop.Loop;
import dev.skein.server.messaging.publish.PublishCheck;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.wire.SectionView;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.CompletableFuture;

/**
 * Publishes dead letters through the normal publish path.
 *
 * <p>Each letter is the first message of a producer of its own, whose id is derived from the group's generation and the
 * failed message. The dead-letter shard remembers a producer for seven days, whatever its deduplication window is, so
 * any leader may repeat the publish within that time.
 */
public final class DeadLetterPublisher implements DeadLetters {

    private static final String HEADER_PREFIX = "skein-dead-letter-";

    /** Valid in namespaces of any payload format. */
    private static final ByteString OMITTED_PAYLOAD = ByteString.copyFromUtf8("{}");

    private final PublishCheck check;
    private final Loop loop;
    private final Publisher publisher;

    public DeadLetterPublisher(Publisher.Parts parts, Loop loop) {
        this.check = parts.check();
        this.loop = loop;
        this.publisher = new Publisher(parts, loop);
    }

    @Override
    public CompletableFuture<Void> publish(Letter letter) {
        SectionView section = acceptable(letter);
        CompletableFuture<Void> stored = new CompletableFuture<>();
        loop.execute(() -> publisher.publish(section, 0, outcome -> {
            // A reused sequence means that the letter is stored in another form, chosen under other namespace limits.
            if (outcome instanceof PublishOutcome.Refused refused
                    && refused.error().getReason() != Reason.REASON_SEQUENCE_REUSED) {
                stored.completeExceptionally(new ReplicationException(refused.error()));
            } else {
                stored.complete(null);
            }
        }));
        return stored;
    }

    /**
     * The letter with as much of the message as the dead-letter channel accepts. A letter that could never be published
     * would block its channel for ever; one without its payload still says where to find it.
     */
    private SectionView acceptable(Letter letter) {
        MessageBody original = body(letter);
        MessageBody labels = labels(letter, original);
        MessageBody.Builder body = labels.toBuilder().setPayload(original.getPayload());
        original.getHeadersList().stream()
                .filter(header -> !header.getKey().startsWith(PublishCheck.RESERVED_HEADERS))
                .filter(header -> !header.getKey().startsWith(HEADER_PREFIX))
                .forEach(body::addHeaders);
        SectionView whole = section(letter, body);
        if (check.refusal(whole) == null) {
            return whole;
        }
        SectionView bare = section(
                letter,
                labels.toBuilder().addHeaders(header("omitted", "headers")).setPayload(original.getPayload()));
        if (check.refusal(bare) == null) {
            return bare;
        }
        return section(
                letter,
                labels.toBuilder()
                        .addHeaders(header("omitted", "headers,payload"))
                        .setPayload(OMITTED_PAYLOAD));
    }

    /** The id and the key become headers: in the dead-letter channel they would collide with other channels' ones. */
    private static MessageBody labels(Letter letter, MessageBody original) {
        MessageBody.Builder body = MessageBody.newBuilder()
                .addHeaders(header("group", letter.group().name()))
                .addHeaders(header("channel", letter.channel()))
                .addHeaders(header("serial", Long.toString(letter.message().serial())))
                .addHeaders(header("time-ms", Long.toString(letter.message().timeMillis())))
                .addHeaders(header("attempts", Integer.toString(letter.attempts())))
                .addHeaders(header("reason", letter.reason()));
        if (!original.getMessageId().isEmpty()) {
            body.addHeaders(header("message-id", original.getMessageId()));
        }
        if (!original.getKey().isEmpty()) {
            body.addHeaders(header("key", original.getKey()));
        }
        return body.build();
    }

    private static Header header(String name, String value) {
        return Header.newBuilder()
                .setKey(HEADER_PREFIX + name)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    private static MessageBody body(Letter letter) {
        try {
            return StoredMessage.parseFrom(letter.message().encoded()).getBody();
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalStateException("a stored message cannot be read", damaged);
        }
    }

    private static SectionView section(Letter letter, MessageBody.Builder body) {
        PublishSection section = PublishSection.newBuilder()
                .setProducer(producer(letter))
                .setFirstSequence(1)
                .addChannels(SectionChannel.newBuilder()
                        .setChannel(letter.group().retries().deadLetterChannel().orElseThrow())
                        .addMessages(body.build().toByteString()))
                .build();
        try {
            return SectionView.of(section.toByteString());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** The time, unlike the epoch, tells a message that survived a forced recovery from one that reuses its serial. */
    private static ByteString producer(Letter letter) {
        String identity = String.join(
                "\0",
                letter.group().name(),
                Long.toString(letter.group().generation()),
                letter.channel(),
                Long.toString(letter.message().serial()),
                Long.toString(letter.message().timeMillis()));
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(identity.getBytes(StandardCharsets.UTF_8));
            return ByteString.copyFrom(hash, 0, 16);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
