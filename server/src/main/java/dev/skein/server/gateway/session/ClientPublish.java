package dev.skein.server.gateway.session;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.edge.v1.PublishRequest;
import dev.skein.proto.edge.v1.PublishResult;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.proto.edge.v1.RpcPublishRequest;
import dev.skein.proto.edge.v1.RpcPublishResult;
import dev.skein.server.gateway.protocol.ApiChanges;
import dev.skein.server.gateway.protocol.JsonFields;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.runtime.TraceParents;
import org.jspecify.annotations.Nullable;

/**
 * A publish of a gateway client: the protocol's own command, or {@code skein.publish}.
 *
 * @param channel as the client wrote it
 * @param context a body with only its change, thread and mentions
 * @param numbering null if the client cannot retry it
 */
record ClientPublish(
        int commandId,
        boolean byRpc,
        String channel,
        ByteString data,
        boolean ephemeral,
        MessageBody context,
        @Nullable Numbering numbering) {

    static ClientPublish of(int commandId, PublishRequest request) {
        return new ClientPublish(
                commandId,
                false,
                request.getChannel(),
                request.getData(),
                false,
                MessageBody.getDefaultInstance(),
                null);
    }

    /** @throws IllegalArgumentException if a field is invalid */
    static ClientPublish of(int commandId, RpcPublishRequest request, String user) {
        ByteString data = JsonFields.bytes("b64data", request.getData(), request.getB64Data());
        MessageBody.Builder context = MessageBody.newBuilder()
                .setThread(request.getThread())
                .addAllMentions(request.getMentionsList())
                .setMentionsEverybody(request.getMentionsEverybody());
        if (request.hasChange()) {
            context.setChange(ApiChanges.parse(request.getChange()));
        }
        TraceParents.add(context, request.getTraceparent());
        boolean numbered = !request.getProducer().isEmpty() || request.getSequence() != 0;
        return new ClientPublish(
                commandId,
                true,
                request.getChannel(),
                data,
                request.getEphemeral(),
                context.build(),
                numbered ? Numbering.of(request, user, data) : null);
    }

    ClientPublish withData(ByteString rewritten) {
        return new ClientPublish(commandId, byRpc, channel, rewritten, ephemeral, context, numbering);
    }

    /** The default instance for an ordinary message. */
    Change change() {
        return context.getChange();
    }

    boolean isChange() {
        return context.hasChange();
    }

    Reply reply(Receipt receipt) {
        if (!byRpc) {
            return Reply.newBuilder()
                    .setId(commandId)
                    .setPublish(PublishResult.getDefaultInstance())
                    .build();
        }
        return ReservedMethod.reply(
                commandId,
                RpcPublishResult.newBuilder()
                        .setOffset(receipt.getShardSerial() == 0 ? 0 : receipt.getSerial())
                        .setEpoch(Publications.epoch(receipt.getEpoch()))
                        .setTime(receipt.getTimeMs())
                        .setDuplicate(receipt.getDuplicate())
                        .build());
    }
}
