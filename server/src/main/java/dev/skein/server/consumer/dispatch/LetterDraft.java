package dev.skein.server.consumer.dispatch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.LetterLineage;
import dev.skein.proto.replication.v1.LetterOrigin;
import dev.skein.proto.replication.v1.LetterRef;
import dev.skein.proto.replication.v1.LetterWatch;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.replication.TailMessage;
import dev.skein.replication.consumer.DeadLetters.Letter;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.server.consumer.letters.LetterLabels;
import dev.skein.server.consumer.letters.LetterSources;
import dev.skein.server.messaging.publish.PublishCheck;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.LetterIds;
import dev.skein.wire.RoomChanges;
import dev.skein.wire.SectionView;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Builds the message that a dead letter is published as. */
final class LetterDraft {

    /** Valid in namespaces of any payload format. */
    private static final ByteString OMITTED_PAYLOAD = ByteString.copyFromUtf8("{}");

    private final Letter letter;
    private final ControlState state;
    private final Namespace target;
    private final MessageBody original;
    private final LetterLineage.Builder lineage = LetterLineage.newBuilder();
    private final Map<LetterWatch, Namespace> watches = new LinkedHashMap<>();

    LetterDraft(Letter letter, ControlState state, Namespace source, Namespace target) {
        this.letter = letter;
        this.state = state;
        this.target = target;
        StoredMessage message = parse(letter.message().encoded());
        original = message.getBody();
        LetterLineage inherited = LetterFormat.isLetter(message.getProducer())
                ? LetterFormat.lineage(letter.channel(), original.toByteString())
                        .orElse(LetterLineage.getDefaultInstance())
                : LetterLineage.getDefaultInstance();
        long expires = TailMessage.expiry(letter.message().timeMillis(), original.getTtlMs());
        lineage.setExpiresMs(
                inherited.getExpiresMs() != 0 || expires == Long.MAX_VALUE ? inherited.getExpiresMs() : expires);
        lineage.setRedacted(inherited.getRedacted() || inherited.getOriginsCount() == LetterFormat.ORIGINS_MAX);
        addOrigin(LetterOrigin.newBuilder()
                .setChannel(letter.channel())
                .setSerial(letter.message().serial())
                .setTimeMs(letter.message().timeMillis())
                .setKeyHash(original.getKey().isEmpty() ? ByteString.EMPTY : LetterFormat.hash(original.getKeyBytes()))
                .setNamespaceEpoch(source.getEpoch()));
        inherited.getOriginsList().stream()
                .limit(LetterFormat.ORIGINS_MAX - 1)
                .forEach(origin ->
                        addOrigin(origin.toBuilder().clearNamespaceGeneration().clearLocal()));
        if (lineage.getRedacted()) {
            lineage.getOriginsBuilderList().forEach(LetterOrigin.Builder::clearKeyHash);
        }
    }

    /** The watches that must be stored before the letter is, with their namespaces. */
    Map<LetterWatch, Namespace> watches() {
        return watches;
    }

    /**
     * The letter with as much of the message as the dead-letter channel accepts. A letter that could never be published
     * would block its channel for ever; one without its payload still says where to find it.
     */
    SectionView section(PublishCheck check, long nowMillis) {
        MessageBody.Builder labels = labels(!lineage.getRedacted());
        labels.addHeaders(LetterFormat.header(lineage.build()));
        if (lineage.getExpiresMs() != 0) {
            labels.setTtlMs(Math.max(1, lineage.getExpiresMs() - nowMillis));
        }
        MessageBody.Builder whole = labels.clone().setPayload(original.getPayload());
        original.getHeadersList().stream()
                .filter(header -> !header.getKey().startsWith(PublishCheck.RESERVED_HEADERS))
                .filter(header -> !header.getKey().startsWith(LetterIds.HEADER_PREFIX))
                .forEach(whole::addHeaders);
        MessageBody.Builder bare =
                labels.clone().addHeaders(header("omitted", "headers")).setPayload(original.getPayload());
        MessageBody.Builder empty = withoutPayload(labels);
        return (lineage.getRedacted() ? Stream.of(empty) : Stream.of(whole, bare, empty))
                .map(this::section)
                .filter(section -> check.refusal(section) == null)
                .findFirst()
                .orElseGet(() -> section(withoutPayload(labels(false))));
    }

    private SectionView section(MessageBody.Builder body) {
        PublishSection section = PublishSection.newBuilder()
                .setProducer(producer())
                .setFirstSequence(1)
                .addChannels(SectionChannel.newBuilder()
                        .setChannel(channel())
                        .addMessages(body.build().toByteString()))
                .build();
        try {
            return SectionView.of(section.toByteString());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private void addOrigin(LetterOrigin.Builder origin) {
        LetterSources.successor(state, LetterFormat.namespace(origin.getChannel()), origin.getNamespaceEpoch())
                .ifPresent(source -> {
                    origin.setNamespaceEpoch(source.getEpoch())
                            .setNamespaceGeneration(source.getGeneration())
                            .setLocal(source.getEpoch() == target.getEpoch());
                    lineage.setRedacted(lineage.getRedacted() || !LetterSources.mayCopy(state, source, target));
                    LetterRef.Builder unpublished =
                            LetterRef.newBuilder().setChannel(channel()).setId(producer());
                    watches.put(
                            LetterWatch.newBuilder()
                                    .setOrigin(origin)
                                    .setLetter(unpublished)
                                    .setLetterGeneration(target.getGeneration())
                                    .build(),
                            source);
                });
        lineage.addOrigins(origin);
    }

    /** The id and the key become headers: in the dead-letter channel they would collide with other channels' ones. */
    private MessageBody.Builder labels(boolean withContent) {
        MessageBody.Builder body = MessageBody.newBuilder()
                .addHeaders(header("group", letter.group().name()))
                .addHeaders(header("channel", letter.channel()))
                .addHeaders(header("serial", Long.toString(letter.message().serial())))
                .addHeaders(header("time-ms", Long.toString(letter.message().timeMillis())))
                .addHeaders(header("attempts", Integer.toString(letter.attempts())))
                // A parser's error often quotes the payload.
                .addHeaders(header("reason", withContent ? letter.reason() : "omitted"));
        if (withContent) {
            // With a client, readers would take the letter's headers for a hook's tags, which an edit drops.
            Authors.of(original)
                    .map(author -> author.toBuilder().clearClient().build())
                    .ifPresent(author -> body.addHeaders(
                            Header.newBuilder().setKey(Authors.HEADER).setValue(author.toByteString())));
        }
        if (withContent && !original.getMessageId().isEmpty()) {
            body.addHeaders(header("message-id", original.getMessageId()));
        }
        if (withContent && !original.getKey().isEmpty()) {
            body.addHeaders(header("key", original.getKey()));
        }
        if (withContent && original.hasChange()) {
            Change change = original.getChange();
            String detail = change.hasRoom() ? RoomChanges.word(change.getRoom().getAction()) : change.getReaction();
            body.addHeaders(header(
                    "change", (ChangeKinds.word(change.getKind()) + " " + change.getTarget() + " " + detail).strip()));
        }
        return body;
    }

    private ByteString producer() {
        ByteString identity = LetterLabels.identity(
                letter.group().name(),
                letter.group().generation(),
                letter.channel(),
                letter.message().serial(),
                letter.message().timeMillis());
        return LetterFormat.id(identity);
    }

    private String channel() {
        return letter.group().retries().deadLetterChannel().orElseThrow();
    }

    private static MessageBody.Builder withoutPayload(MessageBody.Builder labels) {
        return labels.addHeaders(header("omitted", "headers,payload")).setPayload(OMITTED_PAYLOAD);
    }

    private static Header header(String name, String value) {
        return Header.newBuilder()
                .setKey(LetterIds.HEADER_PREFIX + name)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    private static StoredMessage parse(ByteString encoded) {
        try {
            return StoredMessage.parseFrom(encoded);
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalStateException("a stored message cannot be read", damaged);
        }
    }
}
