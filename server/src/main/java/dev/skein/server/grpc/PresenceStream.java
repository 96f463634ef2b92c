package dev.skein.server.grpc;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.client.v1.EnterChannel;
import dev.skein.proto.client.v1.MemberChange;
import dev.skein.proto.client.v1.MemberChangeKind;
import dev.skein.proto.client.v1.MemberChanges;
import dev.skein.proto.client.v1.PresenceAnswer;
import dev.skein.proto.client.v1.PresenceFrame;
import dev.skein.proto.client.v1.PresenceNews;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.PresenceEnter;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.presence.PresenceEvent;
import dev.skein.replication.shard.presence.PresenceShape;
import dev.skein.server.access.Caller;
import dev.skein.server.access.ChannelHooks;
import dev.skein.server.access.ChannelRights;
import dev.skein.server.messaging.presence.JoinRates;
import dev.skein.server.messaging.presence.MemberFeeds;
import dev.skein.server.messaging.presence.PresenceDesk;
import dev.skein.server.messaging.presence.PresenceDesk.Place;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One client's part in presence: it is in channels, and hears who comes and goes in others. Ends with its stream. Owned by its loop.
 *
 * <p>A client that ends its stream leaves at once. One whose stream breaks has a moment to come again, by whichever node: there it is taken over, and what this stream
 * says afterwards is of no account.
 *
 * <p>A client that takes nothing while members come and go is ended as a slow consumer; it comes again, and asks who is there.
 */
final class PresenceStream implements StreamObserver<PresenceFrame> {

    private static final int SECRET_BYTES_MIN = 16;
    private static final int SECRET_BYTES_MAX = 64;
    private static final int ID_BYTES = 16;

    /** Channels that a client is in or watches. Reached: TOO_MANY_SUBSCRIPTIONS. */
    private static final int CHANNELS_MAX = 1_024;

    /** Changes piled up for a client that takes nothing. Reached: SLOW_CONSUMER. */
    private static final int CHANGES_AHEAD_MAX = 10_000;

    /** Changes that the shards haven't heard of yet. Reached: OVERLOADED. */
    private static final int UNHEARD_MAX = 256;

    private static final long CHECK_MILLIS = 1_000;

    /** How long a client whose stream broke may take to come again, here or elsewhere, before it leaves. */
    private static final long GRACE_MILLIS = 5_000;

    private final PresenceDesk desk;
    private final PresenceCalls.Owners owners;
    private final PresenceShares shares;
    private final long share;
    private final Loop loop;
    private final ServerCallStreamObserver<PresenceNews> out;

    /** Null: access isn't controlled. */
    private final @Nullable Caller caller;

    private final Map<String, Entry> entered = new HashMap<>();
    private final Map<String, Watch> watched = new HashMap<>();
    /** Null unless the caller is a user. */
    private final ChannelHooks.@Nullable Client hooks;

    /** No frame is read while the hook decides, or a join waits for its user's rate. */
    private boolean asking;

    private String client = "";
    private int changesAhead;
    private int unheard;
    private int framesHeld;
    private boolean ended;
    private long checkedRevision = -1;

    PresenceStream(
            PresenceDesk desk,
            PresenceCalls.Owners owners,
            PresenceShares shares,
            Loop loop,
            ServerCallStreamObserver<PresenceNews> out,
            @Nullable Caller caller) {
        this.desk = desk;
        this.owners = owners;
        this.shares = shares;
        this.share = Caller.shareOf(caller);
        this.loop = loop;
        this.out = out;
        this.caller = caller;
        this.hooks =
                caller != null && caller.rights().isUser() ? caller.rights().askHooks(loop) : null;
        if (caller != null) {
            caller.onDisconnected(() -> loop.execute(this::look));
            // The protocol cannot end one channel. The client enters the others again.
            caller.rights().onUnsubscribed(loop, channel -> {
                if (asking || entered.containsKey(channel.full()) || watched.containsKey(channel.full())) {
                    caller.disconnectAt(0);
                }
            });
        }
        out.setOnReadyHandler(() -> loop.execute(this::ready));
    }

    private void ready() {
        changesAhead = 0;
        if (!ended && framesHeld > 0) {
            out.request(framesHeld);
            framesHeld = 0;
        }
    }

    void begin() {
        Error refused = shares.open(share, Caller.connectionsMaxOf(caller));
        if (refused == null && caller != null) {
            refused = caller.openStream();
            if (refused != null) {
                shares.ended(share);
                shares.release(share);
            }
        }
        if (refused != null) {
            ended = true;
            out.onError(Errors.toStatus(refused));
        } else {
            out.request(1);
            lookLater();
        }
    }

    @Override
    public void onNext(PresenceFrame frame) {
        loop.execute(() -> {
            if (!ended) {
                handle(frame);
            }
            if (!asking) {
                readNext();
            }
        });
    }

    private void readNext() {
        if (!ended && out.isReady()) {
            out.request(1);
        } else {
            // A client that only talks isn't heard until it takes its answers.
            framesHeld++;
        }
    }

    @Override
    public void onError(Throwable gone) {
        gone();
    }

    @Override
    public void onCompleted() {
        loop.execute(() -> {
            if (!ended) {
                end();
                leaveAll();
                out.onCompleted();
            }
        });
    }

    /** The stream broke. */
    void gone() {
        loop.execute(() -> {
            if (!ended) {
                end();
                loop.schedule(GRACE_MILLIS, this::leaveAll);
            }
        });
    }

    // ---- frames

    private void handle(PresenceFrame frame) {
        boolean first = client.isEmpty();
        boolean hello = frame.getFrameCase() == PresenceFrame.FrameCase.HELLO;
        if (first != hello) {
            violation("frame", frame.getFrameCase(), first ? "HELLO first" : "HELLO only once");
            return;
        }
        try {
            switch (frame.getFrameCase()) {
                case HELLO -> hello(frame.getHello().getSecret());
                case ENTER -> enter(frame.getRequestId(), frame.getEnter());
                case LEAVE -> leave(frame.getRequestId(), frame.getLeave().getChannel());
                case WATCH -> watch(frame.getRequestId(), frame.getWatch().getChannel());
                case UNWATCH -> unwatch(frame.getRequestId(), frame.getUnwatch().getChannel());
                case FRAME_NOT_SET -> violation("frame", "none", "exactly one");
            }
        } catch (ReplicationException refused) {
            answer(frame.getRequestId(), refused.error());
        }
    }

    private void hello(ByteString secret) {
        if (secret.size() < SECRET_BYTES_MIN || secret.size() > SECRET_BYTES_MAX) {
            violation("hello.secret bytes", secret.size(), SECRET_BYTES_MIN + " to " + SECRET_BYTES_MAX);
        } else {
            client = nameOf(secret);
        }
    }

    /** Whoever sees the name doesn't know the secret. */
    private static String nameOf(ByteString secret) {
        return HexFormat.of()
                .formatHex(Hashing.sha256().hashBytes(secret.toByteArray()).asBytes(), 0, ID_BYTES);
    }

    private void enter(long requestId, EnterChannel request) {
        int bytes = request.getData().size();
        Place place =
                allowed(request.getChannel(), caller == null ? null : caller.mayAttend(request.getChannel(), bytes));
        checkHeard();
        if (bytes > Limits.MEMBER_INFO_BYTES_MAX) {
            throw refused(
                    Reason.REASON_INVALID_ARGUMENT,
                    Checks.text("data bytes", bytes, "at most " + Limits.MEMBER_INFO_BYTES_MAX));
        }
        checkRoom(place.channel());
        onceApproved(requestId, place, () -> join(requestId, place, request));
    }

    private void onceApproved(long requestId, Place place, Runnable action) {
        if (hooks == null
                || caller == null
                || !caller.rights().needsHook(Permission.PERMISSION_SUBSCRIBE, place.channel())) {
            action.run();
            return;
        }
        asking = true;
        hooks.subscribe(
                place.channel(),
                expiresMs -> decided(requestId, () -> {
                    // The stream ends with the approval. The client then enters again, and the hook decides again.
                    caller.endAt(Math.min(caller.expiresMs(), expiresMs));
                    action.run();
                }),
                denial -> decided(requestId, () -> {
                    answer(requestId, denial.error());
                    if (denial.disconnect()) {
                        fail(denial.error());
                    }
                }));
    }

    private void decided(long requestId, Runnable outcome) {
        asking = false;
        try {
            outcome.run();
        } catch (ReplicationException refused) {
            answer(requestId, refused.error());
        }
        if (!asking) {
            readNext();
        }
    }

    private void join(long requestId, Place place, EnterChannel request) {
        if (ended) {
            return;
        }
        int kib = PresenceShares.kib(request.getData().size());
        if (!desk.joins().take(share, kib)) {
            asking = true;
            loop.schedule(JoinRates.RETRY_MILLIS, () -> decided(requestId, () -> join(requestId, place, request)));
            return;
        }
        PresenceEnter enter = PresenceEnter.newBuilder()
                .setChannel(place.channel())
                .setClient(client)
                .setUser(caller == null ? "" : caller.user())
                .setChannelInfo(request.getData())
                .build();
        PresenceShape.malformed(enter).ifPresent(malformed -> {
            throw new ReplicationException(malformed);
        });
        Entry before = entered.get(place.channel());
        charge(kib - (before == null ? 0 : before.kib));
        owners.take(place.channel(), client, this, () -> desk.enter(place.shard(), enter));
        entered.put(place.channel(), new Entry(place, kib));
        answerWhenTold(requestId, place);
    }

    private void charge(int kib) {
        Error refusal = shares.add(share, kib);
        if (refusal != null) {
            throw new ReplicationException(refusal);
        }
    }

    private void leave(long requestId, String written) {
        Place place = desk.require(written);
        checkHeard();
        Entry entry = entered.remove(place.channel());
        if (entry != null) {
            leave(entry);
        }
        answerWhenTold(requestId, place);
    }

    private void watch(long requestId, String written) {
        Error denied = caller == null ? null : caller.mayAsk(written);
        if (denied == null && caller != null) {
            denied = caller.rights().mayBypassRoom(written, "presence at the gRPC port");
        }
        Place place = allowed(written, denied);
        checkRoom(place.channel());
        onceApproved(requestId, place, () -> watch(requestId, place));
    }

    private void watch(long requestId, Place place) {
        Watch watch = watched.get(place.channel());
        if (watch == null) {
            charge(PresenceShares.kib(0));
            watch = new Watch(place);
            watched.put(place.channel(), watch);
        }
        watch.answerWhenItStands(requestId);
    }

    private void unwatch(long requestId, String written) {
        Watch watch = watched.remove(desk.require(written).channel());
        if (watch != null) {
            watch.end();
        }
        answer(requestId, null);
    }

    /** The channel, if nothing is denied. */
    private Place allowed(String written, @Nullable Error denied) {
        if (denied != null) {
            throw new ReplicationException(denied);
        }
        return desk.require(written);
    }

    private void checkHeard() {
        if (unheard >= UNHEARD_MAX) {
            throw refused(
                    Reason.REASON_OVERLOADED,
                    Checks.text("unconfirmed presence changes", unheard + 1, "at most " + UNHEARD_MAX));
        }
    }

    private void checkRoom(String channel) {
        int count = entered.size() + watched.size();
        if (count >= CHANNELS_MAX && !entered.containsKey(channel) && !watched.containsKey(channel)) {
            throw refused(
                    Reason.REASON_TOO_MANY_SUBSCRIPTIONS,
                    Checks.text("channels", count + 1, "at most " + CHANNELS_MAX + " that a client is in or watches"));
        }
    }

    private static ReplicationException refused(Reason reason, String text) {
        return new ReplicationException(Errors.of(reason, text));
    }

    // ---- news

    private void answerWhenTold(long requestId, Place place) {
        unheard++;
        desk.heard(place.shard())
                .thenRun(() -> loop.execute(() -> {
                    unheard--;
                    answer(requestId, null);
                }));
    }

    private void answer(long requestId, @Nullable Error error) {
        PresenceAnswer.Builder answer = PresenceAnswer.newBuilder().setRequestId(requestId);
        if (error != null) {
            answer.setError(error);
        }
        send(PresenceNews.newBuilder().setAnswer(answer));
    }

    private void tell(String channel, List<PresenceEvent> events) {
        changesAhead = out.isReady() ? 0 : changesAhead + events.size();
        if (changesAhead > CHANGES_AHEAD_MAX) {
            fail(Errors.of(
                    Reason.REASON_SLOW_CONSUMER,
                    Checks.text(
                            "presence events that the client has not read",
                            changesAhead,
                            "at most " + CHANGES_AHEAD_MAX)));
            return;
        }
        MemberChanges.Builder changes = MemberChanges.newBuilder().setChannel(channel);
        for (PresenceEvent event : events) {
            changes.addChanges(MemberChange.newBuilder()
                    .setKind(kind(event.kind()))
                    .setMember(PresenceCalls.written(event.member())));
        }
        send(PresenceNews.newBuilder().setChanges(changes));
    }

    private static MemberChangeKind kind(PresenceEvent.Kind kind) {
        return switch (kind) {
            case JOINED -> MemberChangeKind.MEMBER_CHANGE_KIND_ENTERED;
            case UPDATED -> MemberChangeKind.MEMBER_CHANGE_KIND_UPDATED;
            case LEFT -> MemberChangeKind.MEMBER_CHANGE_KIND_LEFT;
        };
    }

    private void send(PresenceNews.Builder news) {
        if (!ended) {
            out.onNext(news.build());
        }
    }

    // ---- the end

    private void lookLater() {
        loop.schedule(CHECK_MILLIS, () -> {
            look();
            if (!ended) {
                lookLater();
            }
        });
    }

    private void look() {
        if (!ended && caller != null && caller.rights().isUser() && hasClosedChannel(caller.rights())) {
            // As for an unsubscribe: the client connects again, and is then refused for that channel only.
            caller.disconnectAt(0);
        }
        Error problem = ended ? null : problem();
        if (problem != null) {
            fail(problem);
        }
    }

    private boolean hasClosedChannel(ChannelRights rights) {
        long revision = rights.optionsRevision();
        if (revision == checkedRevision) {
            return false;
        }
        checkedRevision = revision;
        return entered.keySet().stream().anyMatch(channel -> rights.mayStaySubscribed(channel) != null)
                || watched.keySet().stream().anyMatch(channel -> rights.mayKeepWatching(channel) != null);
    }

    /** After a namespace is deleted, the client connects again and enters those of its channels that exist. */
    private @Nullable Error problem() {
        Error credential = caller == null ? null : caller.problem();
        return credential != null
                ? credential
                : Stream.concat(
                                entered.values().stream().map(Entry::place),
                                watched.values().stream().map(watch -> watch.place))
                        .filter(desk::isDeleted)
                        .findFirst()
                        .map(place -> Errors.of(
                                Reason.REASON_WRONG_EPOCH,
                                "namespace " + place.shard().namespace() + " was deleted"))
                        .orElse(null);
    }

    private void violation(String name, Object value, String expected) {
        fail(Errors.of(Reason.REASON_PROTOCOL_VIOLATION, Checks.text(name, value, expected)));
    }

    private void fail(Error error) {
        if (!ended) {
            end();
            boolean comesAgain = error.getReason() == Reason.REASON_CREDENTIAL_EXPIRED
                    || error.getReason() == Reason.REASON_SLOW_CONSUMER
                    || error.getReason() == Reason.REASON_WRONG_EPOCH;
            loop.schedule(comesAgain ? GRACE_MILLIS : 0, this::leaveAll);
            out.onError(Errors.toStatus(error));
        }
    }

    private void end() {
        ended = true;
        shares.ended(share);
        if (caller != null) {
            caller.closeStream();
        }
        if (hooks != null) {
            hooks.close();
        }
        watched.values().forEach(Watch::end);
        watched.clear();
        entered.values().stream()
                .map(Entry::place)
                .forEach(
                        place -> owners.ifOwner(place.channel(), client, this, () -> desk.disconnected(place, client)));
    }

    /** Runs once, after the stream has ended. */
    private void leaveAll() {
        entered.values().forEach(this::leave);
        entered.clear();
        shares.release(share);
    }

    private void leave(Entry entry) {
        charge(-entry.kib);
        owners.leave(entry.place.channel(), client, this, () -> desk.leave(entry.place, client));
    }

    /** A member counts for its user until it leaves, also after its stream has broken. */
    private record Entry(Place place, int kib) {}

    /** The client hears of a channel's members. Whoever asks for it is answered when nothing will be missed any more. */
    private final class Watch implements MemberFeeds.Listener {

        private final Place place;
        private final String channel;
        private final List<Long> unanswered = new ArrayList<>();
        private final Runnable feed;
        private boolean stands;

        Watch(Place place) {
            this.place = place;
            channel = place.channel();
            feed = desk.watch(place, loop, this);
        }

        void answerWhenItStands(long requestId) {
            if (stands) {
                answer(requestId, null);
            } else if (unanswered.size() < UNHEARD_MAX) {
                unanswered.add(requestId);
            } else {
                throw refused(
                        Reason.REASON_OVERLOADED,
                        Checks.text(
                                "unanswered requests for a channel", unanswered.size() + 1, "at most " + UNHEARD_MAX));
            }
        }

        @Override
        public void begins() {
            if (stands) {
                send(PresenceNews.newBuilder()
                        .setChanges(
                                MemberChanges.newBuilder().setChannel(channel).setInterrupted(true)));
            }
            stands = true;
            answerAll();
        }

        @Override
        public void changed(List<PresenceEvent> events) {
            tell(channel, events);
        }

        void end() {
            feed.run();
            charge(-PresenceShares.kib(0));
            answerAll();
        }

        private void answerAll() {
            unanswered.forEach(requestId -> answer(requestId, null));
            unanswered.clear();
        }
    }
}
