package dev.skein.server.grpc;

import com.google.protobuf.MessageLite;
import dev.skein.proto.client.v1.ChannelMember;
import dev.skein.proto.client.v1.CountMembersRequest;
import dev.skein.proto.client.v1.CountMembersResponse;
import dev.skein.proto.client.v1.ListMembersRequest;
import dev.skein.proto.client.v1.ListMembersResponse;
import dev.skein.proto.client.v1.PresenceFrame;
import dev.skein.proto.client.v1.PresenceGrpc;
import dev.skein.proto.client.v1.PresenceNews;
import dev.skein.replication.presence.Member;
import dev.skein.replication.presence.MemberPage;
import dev.skein.server.access.Caller;
import dev.skein.server.access.PartialRead;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.presence.PresenceDesk;
import dev.skein.server.peer.Requester;
import dev.skein.server.runtime.loop.Loops;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The Presence service. Thread-safe. */
public final class PresenceCalls extends PresenceGrpc.PresenceImplBase {

    private static final int PAGE_MAX = 1_000;

    /**
     * Which stream speaks for a client in a channel: the one that entered last. What others still want to say of it, because they were its streams
     * before, is of no account. Thread-safe.
     */
    static final class Owners {

        private record Key(String channel, String client) {}

        private final Map<Key, PresenceStream> owners = new ConcurrentHashMap<>();

        /** The stream speaks for the client from now on, and says this. */
        void take(String channel, String client, PresenceStream stream, Runnable word) {
            owners.compute(new Key(channel, client), (key, before) -> {
                word.run();
                return stream;
            });
        }

        /** Runs the action unless another stream has taken the member over. */
        void ifOwner(String channel, String client, PresenceStream stream, Runnable action) {
            owners.computeIfPresent(new Key(channel, client), (key, owner) -> {
                if (owner == stream) {
                    action.run();
                }
                return owner;
            });
        }

        /** The stream's last word, if it is its to say. */
        void leave(String channel, String client, PresenceStream stream, Runnable word) {
            owners.computeIfPresent(new Key(channel, client), (key, owner) -> {
                if (owner == stream) {
                    word.run();
                }
                return owner == stream ? null : owner;
            });
        }
    }

    private final PresenceDesk desk;
    private final Loops loops;
    private final UnaryCalls unary;
    private final PresenceShares shares;
    private final Owners owners = new Owners();
    private final AtomicInteger opened = new AtomicInteger();

    public PresenceCalls(MessagingCalls calls, MessagingServices messaging) {
        this.desk = messaging.presence();
        this.loops = messaging.loops();
        this.shares = new PresenceShares(
                messaging.parts().sessionLimits().sessionsMax(),
                Runtime.getRuntime().maxMemory());
        this.unary = calls.unary();
    }

    @Override
    public StreamObserver<PresenceFrame> attend(StreamObserver<PresenceNews> observer) {
        ServerCallStreamObserver<PresenceNews> out = (ServerCallStreamObserver<PresenceNews>) observer;
        out.disableAutoRequest();
        Caller caller = Caller.ofCall();
        PresenceStream stream =
                new PresenceStream(desk, owners, shares, loops.here(opened.incrementAndGet()), out, caller);
        out.setOnCancelHandler(stream::gone);
        stream.begin();
        return stream;
    }

    @Override
    public void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> out) {
        int limit = request.getLimit() <= 0 ? PAGE_MAX : Math.min(PAGE_MAX, request.getLimit());
        Requester requester = Requester.ofCall();
        ask(
                request.getChannel(),
                out,
                () -> desk.members(request.getChannel(), request.getAfter(), limit, pages -> true, requester)
                        .thenApply(pages -> {
                            MemberPage page = pages.get(0);
                            ListMembersResponse.Builder response =
                                    ListMembersResponse.newBuilder().setMore(page.more());
                            page.members().forEach(member -> response.addMembers(written(member)));
                            return response.build();
                        }));
    }

    @Override
    public void countMembers(CountMembersRequest request, StreamObserver<CountMembersResponse> out) {
        Requester requester = Requester.ofCall();
        ask(
                request.getChannel(),
                out,
                () -> desk.counts(request.getChannel(), requester)
                        .thenApply(counts -> CountMembersResponse.newBuilder()
                                .setMembers(counts.members())
                                .setUsers(counts.users())
                                .build()));
    }

    private <T extends MessageLite> void ask(
            String channel, StreamObserver<T> out, Supplier<CompletableFuture<T>> question) {
        unary.read(out, new PartialRead<>(List.of(channel)), true, caller -> caller.mayAsk(channel), question);
    }

    static ChannelMember written(Member member) {
        return ChannelMember.newBuilder()
                .setClient(member.client())
                .setUser(member.user())
                .setData(member.channelInfo())
                .setConnectionData(member.info())
                .build();
    }
}
