package dev.skein.server.grpc;

import dev.skein.core.Limits;
import dev.skein.proto.client.v1.ChangesGrpc;
import dev.skein.proto.client.v1.CountUnreadRequest;
import dev.skein.proto.client.v1.CountUnreadResponse;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.Caller;
import dev.skein.server.access.ChangeRights;
import dev.skein.server.access.PartialRead;
import dev.skein.server.messaging.source.FoldedReads;
import dev.skein.server.peer.Requester;
import io.grpc.stub.StreamObserver;
import java.util.List;

/** The Changes service. Thread-safe. */
public final class ChangeCalls extends ChangesGrpc.ChangesImplBase {
    private final UnaryCalls unary;
    private final FoldedReads reads;

    public ChangeCalls(MessagingCalls messaging, FoldedReads reads) {
        this.unary = messaging.unary();
        this.reads = reads;
    }

    @Override
    public void foldedHistory(FoldedHistoryRequest request, StreamObserver<FoldedHistoryResponse> out) {
        List<String> channels = List.of(request.getChannel());
        String user = user(request.getUser());
        FoldedReads ofCall = reads.onBehalfOf(Requester.ofCall());
        unary.read(
                out,
                new PartialRead<>(channels),
                true,
                caller -> new ChangeRights(caller).mayRead(channels, request.getUser()),
                () -> ofCall.page(
                        request.toBuilder().setUser(user).build(),
                        Limits.HISTORY_PAGE_MAX,
                        Limits.HISTORY_PAGE_BYTES_MAX));
    }

    @Override
    public void countUnread(CountUnreadRequest request, StreamObserver<CountUnreadResponse> out) {
        String user = user(request.getUser());
        FoldedReads ofCall = reads.onBehalfOf(Requester.ofCall());
        PartialRead<Error> read = new PartialRead<>(request.getChannelsList());
        unary.read(
                out,
                read,
                false,
                caller -> new ChangeRights(caller).mayCount(read, request.getUser()),
                () -> ofCall.unread(read, request.getLocal(), user));
    }

    /** The user that the present call means. */
    static String user(String named) {
        Caller caller = Caller.ofCall();
        return caller == null ? named : new ChangeRights(caller).user(named);
    }
}
