package dev.skein.server.gateway.protocol;

import com.google.common.collect.MapMaker;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.proto.edge.v1.ApiFoldedHistoryRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Writes a page of folded history as the JSON of an {@code ApiFoldedHistoryResult}. Thread-safe. */
public final class FoldedJson {
    private static final ByteString START = ByteString.copyFromUtf8("{\"publications\":[");
    private static final ByteString END = ByteString.copyFromUtf8("],");
    private static final byte[] COMMA = ",".getBytes(StandardCharsets.UTF_8);

    /**
     * The JSON of the messages of newest pages, by identity. A replica returns the same immutable object for as long
     * as a message has not changed, so an entry is never wrong, and goes when the replica's cache lets go of its key.
     */
    private static final Map<FoldedMessage, byte[]> WRITTEN =
            new MapMaker().weakKeys().makeMap();

    private FoldedJson() {}

    public static ByteString write(ApiFoldedHistoryRequest request, FoldedHistoryResponse page) {
        if (request.getOutline() || page.getMessagesCount() == 0) {
            return UnsafeByteOperations.unsafeWrap(JsonFields.bytes(ApiChanges.outline(page)));
        }
        List<byte[]> messages = new ArrayList<>(page.getMessagesCount());
        for (FoldedMessage message : page.getMessagesList()) {
            byte[] json = request.getBefore() == 0 ? WRITTEN.get(message) : null;
            if (json == null) {
                json = JsonFields.bytes(
                        ApiChanges.folded(message, page.getPosition().getEpoch()));
                if (request.getBefore() == 0) {
                    WRITTEN.put(message, json);
                }
            }
            messages.add(json);
        }
        // A page with messages has a position, so this object has members.
        byte[] rest = JsonFields.bytes(ApiChanges.withoutMessages(page).build());
        return START.concat(UnsafeByteOperations.unsafeWrap(JsonCodec.joined(messages, COMMA)))
                .concat(END)
                .concat(ByteString.copyFrom(rest, 1, rest.length - 1));
    }
}
