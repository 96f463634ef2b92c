package dev.skein.server.gateway.protocol;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.edge.v1.ApiPublication;
import dev.skein.proto.edge.v1.ClientInfo;
import dev.skein.proto.edge.v1.Publication;
import dev.skein.proto.edge.v1.Push;
import dev.skein.replication.TailMessage;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.server.runtime.TraceParents;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.MessageTimes;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import tools.jackson.databind.json.JsonMapper;

/** Messages in the protocol's words, and the other way. */
public final class Publications {

    /** A JSON client cannot receive an empty payload. */
    private static final ByteString NO_PAYLOAD = ByteString.copyFromUtf8("{}");

    // Tags reach the application in every SDK; a new field of a publication would not.
    private static final String KIND_TAG = "skein-edge-change";
    private static final String TARGET_TAG = "skein-edge-target";
    private static final String REACTION_TAG = "skein-edge-reaction";
    private static final String FOR_ALL_TAG = "skein-edge-moderator";

    private static final String BASE64_TAG = "skein-edge-base64";
    private static final String THREAD_TAG = "skein-edge-thread";
    private static final String MENTIONS_TAG = "skein-edge-mentions";
    private static final String EVERYBODY_TAG = "skein-edge-everybody";
    private static final String IMPORTED_TAG = "skein-edge-imported";

    /** A larger payload is left out of its tag, because it would exceed what may be queued for a client. */
    private static final int BASE64_BYTES_MAX = 512 << 10;

    private Publications() {}

    /** A publication; all headers but the publisher's are its tags. */
    public static Publication of(TailMessage message, long epoch) {
        return of(message.stored(), epoch);
    }

    static Publication of(StoredMessage stored, long epoch) {
        Publication.Builder publication = Publication.newBuilder()
                .setData(payload(stored.getBody()))
                .setKey(stored.getBody().getKey())
                .setTime(MessageTimes.of(stored));
        tagThreading(stored.getBody(), publication);
        if (!stored.getEphemeral()) {
            publication.setOffset(stored.getSerial());
        }
        if (!stored.getBody().getUser().isEmpty()) {
            publication.getInfoBuilder().setUser(stored.getBody().getUser());
        }
        if (stored.getBody().hasChange()) {
            tag(stored.getBody().getChange(), publication);
        }
        if (stored.getSerial() == 1) {
            publication.setEpoch(epoch(epoch));
        }
        for (Header header : stored.getBody().getHeadersList()) {
            if (header.getKey().equals(Authors.HEADER)) {
                publication.setInfo(author(stored, header));
            } else {
                publication.putTags(header.getKey(), header.getValue().toStringUtf8());
            }
        }
        return publication.build();
    }

    /** Readers tell a hook's tags from a publisher's by the client, which a message from the gRPC port lacks. */
    private static ClientInfo author(StoredMessage stored, Header header) {
        ClientInfo author = Authors.parse(header.getValue());
        boolean hasHookTags = stored.getBody().getHeadersCount() > 1 && !LetterFormat.isLetter(stored.getProducer());
        return hasHookTags && author.getClient().isEmpty() && !author.getUser().isEmpty()
                ? author.toBuilder().setClient("grpc").build()
                : author;
    }

    /** A publication without what clients of a codec can't be sent of its publisher; its payload is looked at elsewhere. */
    public static Publication carried(Publication publication, Codec codec) {
        ClientInfo info = publication.getInfo();
        boolean connection = isCarried(info.getConnInfo(), codec);
        boolean channel = isCarried(info.getChanInfo(), codec);
        if (connection && channel) {
            return publication;
        }
        return publication.toBuilder()
                .setInfo(info.toBuilder()
                        .setConnInfo(connection ? info.getConnInfo() : ByteString.EMPTY)
                        .setChanInfo(channel ? info.getChanInfo() : ByteString.EMPTY))
                .build();
    }

    /** As an SDK gets it: a payload that the codec cannot carry is in a tag, in base64, and the data is empty. */
    public static Publication forSdk(Publication stored, Codec codec) {
        Publication carried = carried(stored, codec);
        byte[] data = carried.getData().toByteArray();
        if (codec.carries(data)) {
            return carried;
        }
        String base64 =
                data.length > BASE64_BYTES_MAX ? "" : Base64.getEncoder().encodeToString(data);
        return carried.toBuilder()
                .setData(NO_PAYLOAD)
                .putTags(BASE64_TAG, base64)
                .build();
    }

    /** As the server API returns it: a payload that the codec cannot carry is in base64. */
    public static ApiPublication forApi(Publication stored, Codec codec) {
        Publication carried = carried(stored, codec);
        byte[] data = carried.getData().toByteArray();
        ApiPublication.Builder publication = ApiPublication.newBuilder()
                .setOffset(carried.getOffset())
                .putAllTags(carried.getTagsMap())
                .setKey(carried.getKey())
                .setTime(carried.getTime());
        if (carried.hasInfo()) {
            publication.setInfo(carried.getInfo());
        }
        return (codec.carries(data)
                        ? publication.setData(carried.getData())
                        : publication.setB64Data(Base64.getEncoder().encodeToString(data)))
                .build();
    }

    private static boolean isCarried(ByteString info, Codec codec) {
        return info.isEmpty() || codec.carries(info.toByteArray());
    }

    /** The data of {@link #forSdk}. */
    static byte[] data(TailMessage message, Codec codec) {
        byte[] data = payload(message.stored().getBody()).toByteArray();
        return codec.carries(data) ? data : NO_PAYLOAD.toByteArray();
    }

    private static ByteString payload(MessageBody body) {
        if (ChangeKinds.isOfRoom(body.getChange())) {
            return ApiRoomChanges.json(body.getChange().getRoom());
        }
        return ChangeKinds.hasPayload(body.getChange()) ? body.getPayload() : NO_PAYLOAD;
    }

    static Push withData(Push push, ByteString data) {
        return push.toBuilder().setPub(push.getPub().toBuilder().setData(data)).build();
    }

    static Push withDelta(Push push, ByteString delta) {
        return push.toBuilder()
                .setPub(push.getPub().toBuilder().setData(delta).setDelta(true))
                .build();
    }

    /** What is stored of a payload that a client of the edge publishes. */
    public static MessageBody body(ByteString payload, ClientInfo publisher, String messageId) {
        return MessageBody.newBuilder()
                .setMessageId(messageId)
                .setPayload(payload)
                .addHeaders(Header.newBuilder().setKey(Authors.HEADER).setValue(publisher.toByteString()))
                .build();
    }

    /** The same message with the change, the thread, the mentions and the trace context of another. */
    public static MessageBody withContext(MessageBody body, MessageBody other) {
        MessageBody.Builder both = body.toBuilder()
                .setThread(other.getThread())
                .addAllMentions(other.getMentionsList())
                .setMentionsEverybody(other.getMentionsEverybody());
        TraceParents.of(other).ifPresent(value -> TraceParents.add(both, value));
        return (other.hasChange() ? both.setChange(other.getChange()) : both).build();
    }

    /** The same message with these tags as further headers. */
    public static MessageBody withTags(MessageBody body, Map<String, String> tags) {
        MessageBody.Builder tagged = body.toBuilder();
        tags.forEach((tag, value) ->
                tagged.addHeaders(Header.newBuilder().setKey(tag).setValue(ByteString.copyFromUtf8(value))));
        return tagged.build();
    }

    /** An epoch as clients see it: to them it is a word. */
    public static String epoch(long epoch) {
        return epoch == 0 ? "" : Long.toUnsignedString(epoch, Character.MAX_RADIX);
    }

    /** The epoch of a word; empty when it is none that was given out. */
    public static OptionalLong epoch(String word) {
        return number(word, Character.MAX_RADIX);
    }

    /** An unsigned number; empty when it is none. */
    public static OptionalLong number(String text, int radix) {
        if (text.isEmpty()) {
            // The usual case, which is spared the stack trace of an exception.
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(Long.parseUnsignedLong(text, radix));
        } catch (NumberFormatException none) {
            return OptionalLong.empty();
        }
    }

    /** Why messages will never come, as clients without an SDK are told. */
    public static String word(GapCause cause) {
        return cause.name().substring("GAP_CAUSE_".length()).toLowerCase(Locale.ROOT);
    }

    private static void tag(Change change, Publication.Builder publication) {
        publication
                .putTags(KIND_TAG, ChangeKinds.word(change.getKind()))
                .putTags(TARGET_TAG, Long.toString(change.getTarget()));
        if (!change.getReaction().isEmpty()) {
            publication.putTags(REACTION_TAG, change.getReaction());
        }
        if (ChangeKinds.clearsReaction(change)) {
            publication.putTags(FOR_ALL_TAG, "true");
        }
    }

    private static void tagThreading(MessageBody body, Publication.Builder publication) {
        if (body.getThread() != 0) {
            publication.putTags(THREAD_TAG, Long.toString(body.getThread()));
        }
        if (body.getMentionsCount() > 0) {
            publication.putTags(MENTIONS_TAG, JsonMapper.shared().writeValueAsString(body.getMentionsList()));
        }
        if (body.getMentionsEverybody()) {
            publication.putTags(EVERYBODY_TAG, "true");
        }
        if (MessageTimes.isImported(body)) {
            publication.putTags(IMPORTED_TAG, "true");
        }
    }
}
