package dev.skein.server.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.proto.client.v1.PatternCaughtUp;
import dev.skein.proto.client.v1.PatternEvent;
import dev.skein.proto.client.v1.PatternEvents;
import dev.skein.proto.client.v1.PatternPosition;
import dev.skein.proto.client.v1.PatternStarted;
import dev.skein.proto.client.v1.Pong;
import dev.skein.proto.client.v1.SubscribePatternRequest;
import dev.skein.proto.client.v1.SubscribePatternResponse;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.Caller;
import dev.skein.server.grpc.wire.FrameBytes;
import dev.skein.server.messaging.fanout.PatternOutlet;
import dev.skein.server.messaging.fanout.PatternSubscription;
import dev.skein.wire.Errors;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One call of the {@code SubscribePattern} RPC. Owned by one loop. */
final class PatternStream extends ServerStream implements PatternOutlet {

    private final SubscribePatternRequest request;
    private @Nullable PatternSubscription subscription;
    /** Null unless the caller is a user, from whom some channels are hidden. */
    private @Nullable Predicate<String> visible;

    private long checkedRevision = -1;

    PatternStream(Sessions.Admission admission, SubscribePatternRequest request) {
        super(admission, request.getHeartbeatMs());
        this.request = request;
    }

    @Override
    public int subscriptionCount() {
        return 1;
    }

    @Override
    void begin() {
        if (ended) {
            return;
        }
        try {
            ChannelPattern pattern = ChannelPattern.parseInNamespace(request.getPattern());
            boolean inPast = request.getEarliest() || request.hasSinceMs() || request.hasResumeToken();
            Error denied = caller == null ? null : caller.rights().maySubscribe(pattern, inPast);
            if (denied == null) {
                visible = caller != null && caller.rights().isUser()
                        ? caller.rights().visibleIn(pattern)
                        : null;
                if (caller != null && !pattern.isPrefix()) {
                    caller.rights().onUnsubscribed(loop, channel -> {
                        if (channel.equals(ChannelName.parse(pattern.prefix()))) {
                            fail(Errors.of(Reason.REASON_PERMISSION_DENIED, "the backend has ended this subscription"));
                        }
                    });
                }
                subscription = parts.fanout().patterns().open(pattern, request, loop, this);
            } else {
                fail(denied);
            }
        } catch (IllegalArgumentException invalid) {
            fail(Errors.of(Reason.REASON_INVALID_CHANNEL, String.valueOf(invalid.getMessage())));
        } catch (ReplicationException refused) {
            fail(refused.error());
        }
    }

    @Override
    public void tick(long now, boolean late) {
        if (subscription != null) {
            subscription.endIfDeleted();
            endIfClosedToUser();
        }
        super.tick(now, late);
    }

    private void endIfClosedToUser() {
        if (caller == null || visible == null || caller.rights().optionsRevision() == checkedRevision) {
            return;
        }
        checkedRevision = caller.rights().optionsRevision();
        Error denied = caller.rights().maySubscribe(ChannelPattern.parseInNamespace(request.getPattern()), false);
        if (denied != null) {
            fail(denied);
        }
    }

    @Override
    boolean isHeldUp() {
        return subscription != null && subscription.isHeldUp();
    }

    @Override
    void go() {
        if (subscription != null) {
            subscription.go();
        }
    }

    @Override
    void sendHeartbeat() {
        respond(SubscribePatternResponse.newBuilder().setHeartbeat(Pong.getDefaultInstance()), token());
    }

    @Override
    public long share() {
        return Caller.shareOf(caller);
    }

    @Override
    public boolean isReady() {
        return transport.isReady();
    }

    @Override
    public void started(int shards) {
        respond(
                SubscribePatternResponse.newBuilder()
                        .setStarted(PatternStarted.newBuilder().setShards(shards)),
                Objects.requireNonNull(subscription).token());
    }

    @Override
    public void events(int shard, ByteString events, PatternPosition through) {
        PatternEvents rest =
                PatternEvents.newBuilder().setShard(shard).setThrough(through).build();
        send(FrameBytes.ofPatternEvents(withoutHidden(events).concat(rest.toByteString()), token()));
    }

    @Override
    public void caughtUp() {
        respond(SubscribePatternResponse.newBuilder().setCaughtUp(PatternCaughtUp.getDefaultInstance()), token());
    }

    @Override
    public void ended(Error error) {
        fail(error);
    }

    private ByteString withoutHidden(ByteString events) {
        if (visible == null) {
            return events;
        }
        try {
            PatternEvents.Builder shown = PatternEvents.newBuilder();
            for (PatternEvent event : PatternEvents.parseFrom(events).getEventsList()) {
                // A gap of the whole shard names no channel.
                if ((event.hasGap() && event.getChannel().isEmpty()) || visible.test(event.getChannel())) {
                    shown.addEvents(event);
                }
            }
            return shown.build().toByteString();
        } catch (InvalidProtocolBufferException malformed) {
            fail(Errors.of(Reason.REASON_INTERNAL, "a replica sent malformed events"));
            return ByteString.EMPTY;
        }
    }

    private ByteString token() {
        return request.getOmitTokens()
                ? ByteString.EMPTY
                : Objects.requireNonNull(subscription).token();
    }

    private void respond(SubscribePatternResponse.Builder response, ByteString token) {
        send(new FrameBytes(response.setResumeToken(token).build().toByteArray()));
    }

    @Override
    void subscriptionClosed(int id, @Nullable Error error) {
        throw new IllegalStateException("a pattern stream has no subscriptions of channels");
    }

    @Override
    void release() {
        if (subscription != null) {
            subscription.close();
        }
    }
}
