package dev.skein.server.gateway.session;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.skein.proto.edge.v1.RPCRequest;
import dev.skein.proto.edge.v1.RPCResult;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.proto.edge.v1.RpcHistoryRequest;
import dev.skein.server.gateway.protocol.BadFrameException;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.JsonFields;
import org.jspecify.annotations.Nullable;

/** The RPC methods that the gateway answers itself, and their JSON. See {@code rpc.proto}. */
enum ReservedMethod {
    PUBLISH("skein.publish"),
    HISTORY("skein.history"),
    FOLDED_HISTORY("skein.folded_history"),
    UNREAD("skein.unread"),
    ROOM("skein.room"),
    PARTICIPANTS("skein.participants"),
    REACTIONS("skein.reactions"),
    ROOMS("skein.rooms"),
    DIRECTORY("skein.directory"),
    TOTALS("skein.totals"),
    MARK_ALL_READ("skein.mark_all_read"),
    WATCH_ROOMS("skein.watch_rooms"),
    GATEWAYS("skein.gateways"),
    PING("skein.ping");

    private static final ByteString NULL = ByteString.copyFromUtf8("null");

    private final String method;

    ReservedMethod(String method) {
        this.method = method;
    }

    /** Null for a method that a hook answers. */
    static @Nullable ReservedMethod of(RPCRequest request) {
        for (ReservedMethod each : values()) {
            if (each.method.equals(request.getMethod())) {
                return each;
            }
        }
        return null;
    }

    /** The channel that an RPC concerns; empty if it has none, or is malformed. */
    static String channelOf(RPCRequest request) {
        ReservedMethod method = of(request);
        if (method != PUBLISH && method != HISTORY && method != FOLDED_HISTORY) {
            return "";
        }
        RpcHistoryRequest.Builder onlyChannel = RpcHistoryRequest.newBuilder();
        try {
            Codecs.JSON.read(request.getData().toByteArray(), onlyChannel, JsonFields.SKIP_UNKNOWN);
            return onlyChannel.getChannel();
        } catch (BadFrameException refusedWhenItRuns) {
            return "";
        }
    }

    static <B extends Message.Builder> B read(RPCRequest request, B into) throws BadFrameException {
        Codecs.JSON.read(request.getData().toByteArray(), into);
        return into;
    }

    /** Checks the request of a method without fields. SDKs send no data, or null, if they are given none. */
    static void readNothing(RPCRequest request) throws BadFrameException {
        if (!request.getData().isEmpty() && !request.getData().equals(NULL)) {
            read(request, Empty.newBuilder());
        }
    }

    static Reply reply(int commandId, Message result) {
        return reply(commandId, ByteString.copyFrom(Codecs.JSON.write(result)));
    }

    static Reply reply(int commandId, ByteString json) {
        return Reply.newBuilder()
                .setId(commandId)
                .setRpc(RPCResult.newBuilder().setData(json))
                .build();
    }
}
