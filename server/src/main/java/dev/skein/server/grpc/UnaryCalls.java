package dev.skein.server.grpc;

import com.google.common.primitives.Ints;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.skein.core.ByteBudget;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.ShardId;
import dev.skein.proto.client.v1.DescribeChannelRequest;
import dev.skein.proto.client.v1.DescribeChannelResponse;
import dev.skein.proto.client.v1.DescribeNamespaceRequest;
import dev.skein.proto.client.v1.DescribeNamespaceResponse;
import dev.skein.proto.client.v1.HistoryRequest;
import dev.skein.proto.client.v1.HistoryResponse;
import dev.skein.proto.client.v1.Publish;
import dev.skein.proto.client.v1.PublishRequest;
import dev.skein.proto.client.v1.PublishResponse;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.Caller;
import dev.skein.server.access.PartialRead;
import dev.skein.server.access.PublishPermit;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.server.messaging.session.FairShares;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The calls without a session. Thread-safe. */
final class UnaryCalls {

    private static final int HISTORY_DEFAULT = 100;

    /** Publishes without a session that are unanswered at once on this node. Reached: OVERLOADED. */
    private static final int PUBLISHES_MAX = 4_096;

    private static final long UNREAD_BYTES_MIN = 16L << 20;

    private static final int UNREAD_HEAP_SHARE = 8;

    private final ShardMap shards;
    private final Publisher.Parts publishing;
    private final ChannelReads reads;
    private final Loops loops;
    private final ReadGuard guard;
    private final AtomicInteger publishes = new AtomicInteger();

    /** Pages whose callers haven't taken them wait in the transport's memory, which all connections of the node share. */
    private final ByteBudget unread =
            new ByteBudget(Math.max(UNREAD_BYTES_MIN, Runtime.getRuntime().maxMemory() / UNREAD_HEAP_SHARE));

    private final FairShares unreadShares =
            new FairShares("KiB of unread responses", kib(unread.max()), () -> kib(unread.max() - unread.taken()));
    private final FairShares publishShares =
            new FairShares("unanswered publishes", PUBLISHES_MAX, () -> PUBLISHES_MAX - publishes.get());

    UnaryCalls(ShardMap shards, Publisher.Parts publishing, ChannelReads reads, Loops loops) {
        this.shards = shards;
        this.publishing = publishing;
        this.reads = reads;
        this.loops = loops;
        this.guard = new ReadGuard(loops, publishing.metrics());
    }

    void publish(PublishRequest request, StreamObserver<PublishResponse> out) {
        Publish publish = request.getPublish();
        try {
            SectionView section = SectionView.of(publish.getSection().toByteString());
            Loop loop = loops.of(section.parts() == 0 ? 0 : section.channel(0).hashCode());
            Caller sender = Caller.ofCall();
            UserPublisher ofUser = sender != null && sender.rights().isUser()
                    ? new UserPublisher(publishing, loop, sender.rights(), noSession -> {})
                    : null;
            PublishPermit permit = PublishPermit.check(sender, section)
                    .deniedBy(publishing.check().wrongShardCount(section, publish.getShards()));
            if (!isDenied(caller -> permit.denial(), out)) {
                publish(permit, publish.getTimeoutMs(), loop, ofUser, out);
            }
        } catch (InvalidProtocolBufferException malformed) {
            String text = Checks.text("section", malformed.getMessage(), "a serialised Section");
            out.onError(Errors.toStatus(Errors.of(Reason.REASON_INVALID_ARGUMENT, text)));
        }
    }

    private void publish(
            PublishPermit permit,
            int timeoutMs,
            Loop loop,
            @Nullable UserPublisher ofUser,
            StreamObserver<PublishResponse> out) {
        long share = permit.writer().share();
        Error refusal = publishShares.take(share);
        if (refusal != null) {
            out.onError(Errors.toStatus(refusal));
            return;
        }
        if (publishes.incrementAndGet() > PUBLISHES_MAX) {
            publishes.decrementAndGet();
            publishShares.release(share);
            String text = Checks.text("unanswered publishes", PUBLISHES_MAX + 1, "at most " + PUBLISHES_MAX);
            out.onError(Errors.toStatus(Errors.of(Reason.REASON_OVERLOADED, text)));
            return;
        }

        Consumer<PublishOutcome> reply = outcome -> {
            publishes.decrementAndGet();
            publishShares.release(share);
            respond(outcome, out);
        };
        loop.execute(() -> {
            if (ofUser == null) {
                new Publisher(publishing, loop).publish(permit, timeoutMs, reply);
            } else {
                ofUser.publish(permit, timeoutMs, reply);
            }
        });
    }

    void history(HistoryRequest request, StreamObserver<HistoryResponse> caller) {
        Page<HistoryResponse> out = new Page<>((ServerCallStreamObserver<HistoryResponse>) caller);
        ChannelReads ofCall = reads.onBehalfOf(Requester.ofCall());
        readChannel(request.getChannel(), out, (channel, shard) -> {
            String wrong = wrong(request);
            return wrong != null
                    ? CompletableFuture.failedFuture(
                            new ReplicationException(Errors.of(Reason.REASON_INVALID_ARGUMENT, wrong)))
                    : page(ofCall, request, channel, shard).thenApply(page -> history(request, page));
        });
    }

    /** Runs a read whose response may be large, if the call's credential passes the check. */
    <T extends MessageLite> void read(
            StreamObserver<T> caller,
            PartialRead<Error> channels,
            boolean content,
            Function<Caller, @Nullable Error> check,
            Supplier<CompletableFuture<T>> read) {
        Page<T> out = new Page<>((ServerCallStreamObserver<T>) caller);
        answerWhenDone(guard.read(channels, content, check, read), out);
    }

    void describeNamespace(DescribeNamespaceRequest request, StreamObserver<DescribeNamespaceResponse> out) {
        if (isDenied(caller -> caller.mayKnow(request.getNamespace()), out)) {
            return;
        }
        shards.namespace(request.getNamespace())
                .ifPresentOrElse(
                        facts -> answer(
                                DescribeNamespaceResponse.newBuilder()
                                        .setNamespace(facts.name())
                                        .setShards(facts.shards())
                                        .setHomeRegion(facts.homeRegion())
                                        .setMessageBytesMax(facts.messageBytesMax())
                                        .build(),
                                out),
                        () -> out.onError(Errors.toStatus(shards.unknown(request.getNamespace()))));
    }

    void describeChannel(DescribeChannelRequest request, StreamObserver<DescribeChannelResponse> out) {
        ChannelReads ofCall = reads.onBehalfOf(Requester.ofCall());
        readChannel(
                request.getChannel(),
                out,
                (channel, shard) -> ofCall.head(shard, channel.full(), true)
                        .thenApply(extent -> DescribeChannelResponse.newBuilder()
                                .setChannel(channel.full())
                                .setEpoch(extent.epoch())
                                .setFirstSerial(extent.firstSerial())
                                .setLastSerial(extent.lastSerial())
                                .setShard(shard.number())
                                .build()));
    }

    private static void respond(PublishOutcome outcome, StreamObserver<PublishResponse> out) {
        if (outcome instanceof PublishOutcome.Accepted accepted) {
            answer(
                    PublishResponse.newBuilder()
                            .addAllReceipts(accepted.receipts())
                            .build(),
                    out);
        } else if (outcome instanceof PublishOutcome.Refused refused) {
            out.onError(Errors.toStatus(refused.error()));
        }
    }

    private <T> void readChannel(
            String name, StreamObserver<T> out, BiFunction<ChannelName, ShardId, CompletableFuture<T>> call) {
        answerWhenDone(
                guard.read(new PartialRead<>(List.of(name)), true, caller -> caller.mayRead(name), () -> {
                    ShardMap.Located channel = shards.locate(name);
                    return call.apply(channel.name(), channel.shard());
                }),
                out);
    }

    /** An answer that may be large: it takes room until the caller has it. */
    private final class Page<T extends MessageLite> implements StreamObserver<T> {
        private final ServerCallStreamObserver<T> caller;
        private final long share = Caller.shareOf(Caller.ofCall());
        private final AtomicLong taken = new AtomicLong();

        /** To be made inside the gRPC handler: its callbacks can't be set later. */
        Page(ServerCallStreamObserver<T> caller) {
            this.caller = caller;
            caller.setOnCloseHandler(this::release);
            caller.setOnCancelHandler(this::release);
        }

        @Override
        public void onNext(T page) {
            long bytes = page.getSerializedSize();
            Error refusal = unreadShares.take(share, kib(bytes));
            if (refusal != null) {
                throw new ReplicationException(refusal);
            }
            if (!unread.take(bytes)) {
                unreadShares.release(share, kib(bytes));
                String text = Checks.text("bytes of unread history", unread.taken() + bytes, "at most " + unread.max());
                throw new ReplicationException(Errors.of(Reason.REASON_OVERLOADED, text));
            }
            taken.set(bytes);
            caller.onNext(page);
            if (caller.isCancelled()) {
                release();
            }
        }

        private void release() {
            long bytes = taken.getAndSet(0);
            unread.giveBack(bytes);
            unreadShares.release(share, kib(bytes));
        }

        @Override
        public void onError(Throwable failure) {
            caller.onError(failure);
        }

        @Override
        public void onCompleted() {
            caller.onCompleted();
        }
    }

    private static int kib(long bytes) {
        return Ints.saturatedCast((bytes + 1_023) >> 10);
    }

    /** Whether the call's credential fails the check; if so, the call has been answered. */
    private boolean isDenied(Function<Caller, @Nullable Error> check, StreamObserver<?> out) {
        Caller caller = Caller.ofCall();
        Error denied = caller == null ? null : check.apply(caller);
        if (denied != null) {
            publishing.metrics().rejected(denied.getReason());
            out.onError(Errors.toStatus(denied));
        }
        return denied != null;
    }

    private static <T> void answerWhenDone(CompletableFuture<T> read, StreamObserver<T> out) {
        read.whenComplete((value, failure) -> {
            if (failure == null) {
                answer(value, out);
            } else {
                out.onError(Errors.toStatus(PeerErrors.ofRead(failure)));
            }
        });
    }

    private static <T> void answer(T value, StreamObserver<T> out) {
        try {
            out.onNext(value);
        } catch (ReplicationException refused) {
            out.onError(Errors.toStatus(refused.error()));
            return;
        }
        out.onCompleted();
    }

    private static @Nullable String wrong(HistoryRequest request) {
        if (request.hasFromSerial() && request.getFromSerial() < 1) {
            return Checks.text("from_serial", Long.toUnsignedString(request.getFromSerial()), "1 or more");
        }
        return request.getLimit() < 0 ? Checks.text("limit", request.getLimit(), "1 to 1000") : null;
    }

    /** A backward page without a start begins at the newest message, which must be asked for first. */
    private static CompletableFuture<ChannelPage> page(
            ChannelReads reads, HistoryRequest request, ChannelName channel, ShardId shard) {
        boolean linearizable = !request.getAllowStale();
        Function<Long, ChannelQuery> query = from -> new ChannelQuery(
                channel.full(),
                from,
                request.getBackward(),
                limit(request.getLimit()),
                Limits.HISTORY_PAGE_BYTES_MAX,
                OptionalLong.empty());
        if (request.hasFromSerial()) {
            return reads.page(shard, query.apply(request.getFromSerial()), linearizable);
        }
        if (request.getBackward()) {
            return reads.page(shard, query.apply(ChannelQuery.NEWEST), linearizable);
        }
        return reads.head(shard, channel.full(), linearizable)
                .thenCompose(extent -> reads.page(shard, query.apply(Math.max(1, extent.firstSerial())), linearizable));
    }

    private static int limit(int asked) {
        return asked == 0 ? HISTORY_DEFAULT : Math.min(asked, Limits.HISTORY_PAGE_MAX);
    }

    private static HistoryResponse history(HistoryRequest request, ChannelPage page) {
        long epoch = page.extent().epoch();
        if (request.getEpoch() != 0 && request.getEpoch() != epoch) {
            String text = Checks.text("epoch", Long.toUnsignedString(request.getEpoch()), Long.toUnsignedString(epoch));
            Error error = Errors.of(Reason.REASON_WRONG_EPOCH, text, Map.of("epoch", Long.toUnsignedString(epoch)));
            throw new ReplicationException(error);
        }
        HistoryResponse.Builder response = HistoryResponse.newBuilder()
                .setEpoch(epoch)
                .addAllGaps(page.gaps())
                .setNextSerial(page.nextSerial())
                .setFirstSerial(page.extent().firstSerial())
                .setLastSerial(page.extent().lastSerial());
        page.messages().forEach(message -> response.addMessages(message.stored()));
        return response.build();
    }
}
