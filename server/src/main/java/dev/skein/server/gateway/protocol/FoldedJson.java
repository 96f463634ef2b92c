package dev.skein.server.gateway.protocol;

import com.google.common.collect.MapMaker;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.proto.client.v1.ReactionTotal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A page of folded history, to be written as the JSON of an {@code ApiFoldedHistoryResult}.
 *
 * @param isRecent whether it is a newest page from a replica of this node, which probably keeps it
 */
public record FoldedJson(FoldedHistoryResponse page, boolean isOutline, boolean isRecent) {
    /** A replica keeps no page that is much larger. */
    private static final int RECENT_BYTES_MAX = 256 << 10;

    private static final ByteString START = ByteString.copyFromUtf8("{\"publications\":[");
    private static final ByteString END = ByteString.copyFromUtf8("],");
    private static final byte[] COMMA = ",".getBytes(StandardCharsets.UTF_8);

    /**
     * The JSON of the messages of newest pages, by identity. A replica returns the same immutable object for as long
     * as a message has not changed, so an entry is never wrong, and goes when the replica's cache lets go of its key.
     */
    private static final Map<FoldedMessage, byte[]> WRITTEN =
            new MapMaker().weakKeys().makeMap();

    public ByteString write() {
        if (isOutline || page.getMessagesCount() == 0) {
            return UnsafeByteOperations.unsafeWrap(JsonFields.bytes(ApiChanges.outline(page)));
        }
        boolean isKept = isRecent && page.getSerializedSize() <= RECENT_BYTES_MAX;
        List<byte[]> messages = new ArrayList<>(page.getMessagesCount());
        for (FoldedMessage message : page.getMessagesList()) {
            messages.add(isKept && isShared(message) ? WRITTEN.computeIfAbsent(message, this::json) : json(message));
        }
        // A page with messages has a position, so this object has members.
        byte[] rest = JsonFields.bytes(ApiChanges.withoutMessages(page).build());
        return START.concat(UnsafeByteOperations.unsafeWrap(JsonCodec.joined(messages, COMMA)))
                .concat(END)
                .concat(ByteString.copyFrom(rest, 1, rest.length - 1));
    }

    /** A message that expires, or has a reaction of the viewer, is a new object in every page. */
    private static boolean isShared(FoldedMessage message) {
        return message.getExpiresInMs() == 0
                && (message.getReactionsCount() == 0
                        || message.getReactionsList().stream().noneMatch(ReactionTotal::getOwn));
    }

    private byte[] json(FoldedMessage message) {
        return JsonFields.bytes(ApiChanges.folded(message, page.getPosition().getEpoch()));
    }
}
