package dev.skein.server.gateway.protocol;

import com.google.common.cache.CacheBuilder;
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
    /** An array, a weak reference and the links of the cache. */
    private static final int ENTRY_BYTES = 100;

    private static final ByteString START = ByteString.copyFromUtf8("{\"publications\":[");
    private static final ByteString END = ByteString.copyFromUtf8("],");
    private static final byte[] COMMA = ",".getBytes(StandardCharsets.UTF_8);

    /**
     * The JSON of the messages of newest pages, by identity. A replica returns the same immutable object for as long
     * as a message has not changed, so an entry is never wrong. The entries take at most a 32nd of the heap.
     */
    private static final Map<FoldedMessage, byte[]> WRITTEN = CacheBuilder.newBuilder()
            .weakKeys()
            .maximumWeight(Runtime.getRuntime().maxMemory() / 32)
            .weigher((FoldedMessage _, byte[] json) -> ENTRY_BYTES + json.length)
            .<FoldedMessage, byte[]>build()
            .asMap();

    public ByteString write() {
        if (isOutline || page.getMessagesCount() == 0) {
            return UnsafeByteOperations.unsafeWrap(JsonFields.bytes(ApiChanges.outline(page)));
        }
        List<byte[]> messages = new ArrayList<>(page.getMessagesCount());
        for (FoldedMessage message : page.getMessagesList()) {
            messages.add(isRecent && isShared(message) ? cachedJson(message) : json(message));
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

    /** This cache's {@code computeIfAbsent} would take a lock even for a hit. */
    private byte[] cachedJson(FoldedMessage message) {
        byte[] json = WRITTEN.get(message);
        if (json == null) {
            json = json(message);
            WRITTEN.put(message, json);
        }
        return json;
    }

    private byte[] json(FoldedMessage message) {
        return JsonFields.bytes(ApiChanges.folded(message, page.getPosition().getEpoch()));
    }
}
