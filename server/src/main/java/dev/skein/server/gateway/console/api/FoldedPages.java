package dev.skein.server.gateway.console.api;

import com.google.protobuf.ByteString;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.server.messaging.source.FoldedReads;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads a channel's messages with their changes applied. Needs the permission {@code history}. Thread-safe. */
record FoldedPages(FoldedReads ofNode) {

    private static final int PAGE_MESSAGES = 50;

    /** Newest first, {@code before} a serial or else from the channel's last one. */
    CompletableFuture<ObjectNode> page(Arguments arguments, Operator operator) {
        FoldedHistoryRequest request = FoldedHistoryRequest.newBuilder()
                .setChannel(operator.readable(arguments))
                .setBefore(arguments.number("before", 0).orElse(0))
                .setLimit(PAGE_MESSAGES)
                .build();
        return ofNode.onBehalfOf(operator.requester())
                .page(request, PAGE_MESSAGES, Limits.HISTORY_PAGE_BYTES_MAX)
                .thenApply(FoldedPages::json);
    }

    private static ObjectNode json(FoldedHistoryResponse page) {
        ObjectNode json = MessageJson.object().put("before", page.getBefore());
        ArrayNode rows = json.putArray("rows");
        // In a JSON namespace each append is a value of its own, so it gets its own line.
        ByteString separator = ByteString.copyFromUtf8(page.getJson() ? "\n" : "");
        page.getMessagesList().forEach(message -> rows.insert(0, row(message, separator)));
        return json;
    }

    private static ObjectNode row(FoldedMessage folded, ByteString separator) {
        StoredMessage.Builder whole = folded.getMessage().toBuilder();
        ByteString payload = whole.getBody().getPayload();
        for (ByteString append : folded.getAppendsList()) {
            payload = payload.concat(separator).concat(append);
        }
        whole.getBodyBuilder().setPayload(payload);
        ObjectNode row = MessageJson.message(whole.build(), MessageJson.PREVIEW_BYTES)
                .put("editedMs", folded.getEditedMs())
                .put("editor", folded.hasEditor() ? folded.getEditor() : null)
                .put("appends", folded.getAppendsCount());
        ArrayNode reactions = row.putArray("reactions");
        folded.getReactionsList()
                .forEach(total -> reactions
                        .addObject()
                        .put("reaction", total.getReaction())
                        .put("count", total.getCount()));
        return row;
    }
}
