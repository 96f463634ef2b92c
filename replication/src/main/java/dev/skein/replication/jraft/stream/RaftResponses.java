package dev.skein.replication.jraft.stream;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.skein.proto.replication.v1.LinkFrame;

/** Which response answers which kind of request, and how responses stand in frames. */
public final class RaftResponses {

    private RaftResponses() {}

    public static Message parse(LinkFrame.Kind request, LinkFrame response) throws InvalidProtocolBufferException {
        ByteString body = response.getBody();
        if (response.getKind() == LinkFrame.Kind.ERROR_RESPONSE) {
            return ErrorResponse.parseFrom(body);
        }
        return switch (request) {
            case PRE_VOTE_OR_VOTE -> RequestVoteResponse.parseFrom(body);
            case APPEND_ENTRIES, HEARTBEAT, SLEEP -> AppendEntriesResponse.parseFrom(body);
            case INSTALL_SNAPSHOT -> InstallSnapshotResponse.parseFrom(body);
            case TIMEOUT_NOW -> TimeoutNowResponse.parseFrom(body);
            case GET_FILE -> GetFileResponse.parseFrom(body);
            case READ_INDEX -> ReadIndexResponse.parseFrom(body);
            default -> ErrorResponse.parseFrom(body);
        };
    }

    public static ErrorResponse error(RaftError error, String text) {
        return ErrorResponse.newBuilder()
                .setErrorCode(error.getNumber())
                .setErrorMsg(text)
                .build();
    }

    static LinkFrame frame(long callId, Message response) {
        return LinkFrame.newBuilder()
                .setCallId(callId)
                .setKind(response instanceof ErrorResponse ? LinkFrame.Kind.ERROR_RESPONSE : LinkFrame.Kind.RESPONSE)
                .setBody(response.toByteString())
                .build();
    }
}
