package dev.skein.server.messaging.fanout;

import com.google.common.base.Utf8;
import dev.skein.core.Backoff;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.Start;
import dev.skein.proto.client.v1.Subscribe;
import dev.skein.proto.client.v1.SummaryOptions;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.TailMessage;
import dev.skein.replication.shard.room.RoomRefusals;
import dev.skein.server.messaging.source.Admission;
import dev.skein.server.messaging.source.Admissions;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.messaging.source.FoldedReads;
import dev.skein.server.messaging.source.Positions;
import dev.skein.server.messaging.summary.SharedSummary;
import dev.skein.server.messaging.summary.SummaryCursor;
import dev.skein.server.messaging.summary.Thinning;
import dev.skein.server.messaging.summary.ViewerCounts;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import io.grpc.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One channel's delivery to one client. Owned by the session's loop.
 *
 * <p>How nothing is lost or doubled: {@code next} is the first serial not yet sent. It only grows, by one for each message sent
 * and over a gap that was told. Messages below it are skipped; a message above it is never sent. Where the messages come from, the
 * ring or the store of any replica, makes no difference to that.
 *
 * <p>The ring is used as soon as it covers {@code next}, the store until then. A subscription without demand waits for nothing
 * and costs nothing.
 *
 * <p>A summarised subscription reads a second ring, which lacks reactions and read markers and is not woken for them.
 *
 * <p>In a room with participants, a user's subscription sends only what its {@link RoomGate} allows.
 */
public final class Subscription {

    private static final Backoff PAUSES = Backoff.withoutJitter(Duration.ofMillis(50), Duration.ofSeconds(1));

    /** Subscriptions that catch up together go through the log in steps of this size, and so find its entries still in memory. */
    private static final long PAGE_LOG_BYTES_MAX = 8 << 20;

    private static final int EVENT_FRAMING_BYTES = 64;

    private final Parts parts;
    private final Loop loop;
    private final Outlet outlet;
    private final int id;
    private final long share;
    private final ChannelName channel;
    private final ShardId shard;
    private final ChannelTail tail;
    private final TailRing ring;
    private final TailReaders readers;
    private final @Nullable SummaryCursor summaries;

    /** Whether it leaves out reactions and read markers. */
    private final boolean summarised;

    private final Context.CancellableContext lifetime = Context.ROOT.withCancellation();

    private final @Nullable RoomGate gate;

    /** The gate's latest, for what it hides. */
    private @Nullable Admission admission;

    /** Whether it continues from a position that the client has seen. */
    private boolean resumes;

    private Phase phase = Phase.STARTING;
    private long demand;
    private long epoch;
    private long next;
    private long caughtUpAt;
    private boolean caughtUp;

    /** Messages older than this are skipped; 0 once a newer one was seen, because log time never decreases. */
    private long sinceMillis;

    /** How many serials just below {@code next} were skipped for their time without a gap having been sent yet. */
    private long skippedEarly;

    /** The slot of the ring wanted next; {@link TailRing#NOT_COVERED} while reading from the store. */
    private long slot = TailRing.NOT_COVERED;

    /** Ephemeral messages before this slot were there before the subscription. */
    private long attachSlot;

    /** Messages up to this serial may have been removed before the start, so the ring must not supply them. */
    private long storeThrough;

    private final boolean ofUser;
    private boolean reading;
    private int fruitless;

    /** Where a client that comes back has been. */
    private @Nullable Position seen;

    Subscription(Parts parts, Loop loop, Outlet outlet, Subscribe request, ChannelTail tail) {
        this.parts = parts;
        this.loop = loop;
        this.outlet = outlet;
        this.share = outlet.share();
        this.id = request.getSubscriptionId();
        // Without a sign on the wire: what is negative here is more than anybody can send.
        this.demand = request.getDemand() < 0 ? Long.MAX_VALUE : request.getDemand();
        this.channel = tail.located().name();
        this.shard = tail.located().shard();
        this.tail = tail;
        this.summaries = request.hasSummaries() ? cursor(parts, request.getSummaries(), tail, share) : null;
        this.summarised = request.hasSummaries() && !request.getSummaries().getEveryChange();
        TailView view = summarised ? tail.thinned() : tail.all();
        this.ring = view.ring();
        this.readers = view.readers(loop);
        String user = outlet.participant();
        Requester client = new Requester(share, lifetime, user);
        Admissions admissions = parts.reads.admissions();
        this.ofUser = user != null;
        this.gate = user != null && admissions.apply(shard, channel.full(), client)
                ? new RoomGate(admissions, tail.located(), client, tail.passes().open(user))
                : null;
    }

    private static SummaryCursor cursor(Parts parts, SummaryOptions options, ChannelTail tail, long share) {
        return new SummaryCursor(
                tail.summariser(parts.folded, parts.time),
                options,
                options.getCountViewers() ? parts.viewers.enter(tail.located(), share, tail::wakeWithSummary) : null);
    }

    /** Chosen by the client. */
    public int id() {
        return id;
    }

    /** The channel, with its namespace. */
    public String channel() {
        return channel.full();
    }

    /** Whether it leaves out reactions and read markers, so that its serials are not contiguous. */
    public boolean isSummarised() {
        return summarised;
    }

    ShardId shard() {
        return shard;
    }

    /** Allows more messages. */
    public void demand(long more) {
        demand = more < 0 || demand + more < 0 ? Long.MAX_VALUE : demand + more;
        outlet.wantsToSend(this);
    }

    /** Whether only the transport keeps it from sending. */
    boolean hasDemand() {
        return phase == Phase.LIVE && demand > 0;
    }

    /** Ends it without a word to the client. */
    public void close() {
        if (phase != Phase.CLOSED) {
            phase = Phase.CLOSED;
            lifetime.cancel(null);
            readers.forget(this);
            if (summaries != null) {
                summaries.close();
            }
            if (gate != null) {
                gate.pass().close();
            }
            parts.tails.release(tail.located(), share);
        }
    }

    /**
     * Sends one frame of messages, or starts a read.
     *
     * @return whether more could be sent at once
     */
    boolean pump(Pump pump) {
        if (phase == Phase.LIVE && tail.isDeleted()) {
            end(ShardMap.deleted(channel.namespace()));
        }
        // A group may have named the channel for its dead letters since the subscription began.
        Error closed = phase == Phase.LIVE && ofUser ? parts.reads.admissions().closed(channel) : null;
        if (closed != null) {
            end(closed);
        }
        if (phase == Phase.LIVE && gate != null && next > gate.pass().endsAt()) {
            end(RoomRefusals.notParticipant(channel.full()));
        }
        if (phase != Phase.LIVE || reading || demand == 0 || !adopt(ring.epoch())) {
            return false;
        }
        if (gate != null && !isAdmitted(gate)) {
            return false;
        }
        if (slot == TailRing.NOT_COVERED) {
            slot = joinRing();
        }
        if (sendSummary()) {
            return true;
        }
        return slot == TailRing.NOT_COVERED ? skipToEnd() || readStore(pump) : takeFromRing();
    }

    /** If not, it asks for an admission, and is pumped again afterwards. */
    private boolean isAdmitted(RoomGate present) {
        Admission current = present.pass().current(epoch);
        if (current != null && admission != null && current.deletedSerial() != admission.deletedSerial()) {
            // The user is in a new room of the same name.
            end(RoomRefusals.notParticipant(channel.full()));
            return false;
        }
        if (current != null) {
            admission = current;
            skip(next, current.firstSerial() - 1, GapCause.GAP_CAUSE_BEFORE_JOIN);
            return phase == Phase.LIVE;
        }
        reading = true;
        present.admit(next - 1)
                .whenComplete((granted, failure) -> loop.execute(() -> {
                    reading = false;
                    if (phase == Phase.LIVE) {
                        readmitted(granted, failure);
                    }
                }));
        return false;
    }

    private void readmitted(@Nullable Admission granted, @Nullable Throwable failure) {
        Error error = failure == null ? null : PeerErrors.ofRead(failure);
        if (error != null && error.getReason() == Reason.REASON_NOT_PARTICIPANT) {
            end(error);
        } else if (granted == null) {
            loop.schedule(PAUSES.delay(fruitless++).toMillis(), () -> outlet.wantsToSend(this));
        } else if (adopt(granted.epoch())) {
            outlet.wantsToSend(this);
        }
    }

    private boolean sendSummary() {
        if (summaries == null) {
            return false;
        }
        SharedSummary viewers = caughtUp ? summaries.takeViewers() : null;
        SharedSummary summary = viewers != null && outlet.maySeeViewers(this)
                ? viewers
                : summaries.take(epoch, next - 1, allowedThrough());
        if (summary != null) {
            send(admission == null ? summary : summary.from(admission.firstSerial()));
        }
        return summary != null;
    }

    private void send(SharedSummary summary) {
        reportSkipped();
        demand--;
        outlet.summary(this, summary);
    }

    /** Returns whether it has skipped its backlog, as the client has asked. */
    private boolean skipToEnd() {
        if (summaries == null) {
            return false;
        }
        // A user who was removed must not learn how far the room has got since.
        long last = Math.min(Math.max(caughtUpAt, ring.lastSerial()), allowedThrough());
        boolean skips = last >= next && summaries.skips(last + 1 - next);
        if (skips) {
            skip(next, last, GapCause.GAP_CAUSE_SKIPPED);
        }
        return skips;
    }

    private long allowedThrough() {
        return gate == null ? Long.MAX_VALUE : gate.pass().through();
    }

    private long joinRing() {
        return next <= storeThrough ? TailRing.NOT_COVERED : ring.join(next, attachSlot);
    }

    void start(Start start) {
        attachSlot = ring.endSlot();
        sinceMillis = StartResolver.sinceMillis(start);
        resumes = start.hasPosition() || start.hasResumeToken();
        if (start.hasLatest() || start.getFromCase() == Start.FromCase.FROM_NOT_SET) {
            locate(start);
        } else {
            tail.confirm(
                    parts.reads.onBehalfOf(new Requester(share, lifetime)), () -> loop.execute(() -> locate(start)));
        }
    }

    private void locate(Start start) {
        if (phase != Phase.STARTING) {
            return;
        }
        if (start.hasPosition()) {
            seen = start.getPosition();
            StartPoint known = ring.after(seen);
            if (known != null) {
                loop.execute(() -> resume(known));
                return;
            }
            readers.await(this);
        }
        parts.starts
                .onBehalfOf(new Requester(share, lifetime))
                .resolve(shard, channel.full(), start)
                .whenComplete((point, failure) -> loop.execute(() -> {
                    if (phase == Phase.STARTING) {
                        begin(point, failure);
                    }
                }));
    }

    /** The ring has changed. */
    void tailChanged() {
        if (phase == Phase.STARTING && seen != null) {
            resume(ring.after(seen));
        } else {
            outlet.wantsToSend(this);
        }
    }

    /**
     * Who comes back a moment later, as all clients of a lost region do, needs no look into the store. Nor a leader, if this replica is behind
     * what the client has seen elsewhere: it will get there.
     *
     * @param known null: the ring can't tell yet
     */
    private void resume(@Nullable StartPoint known) {
        if (phase == Phase.STARTING && known != null) {
            begin(known, null);
        } else if (phase == Phase.STARTING) {
            readers.await(this);
        }
    }

    /** Even a refused position would tell something about a room, so the admission comes first. */
    private void begin(@Nullable StartPoint point, @Nullable Throwable failure) {
        Admissions admissions = parts.reads.admissions();
        if (gate == null && (point == null || !resumes || !admissions.hasRooms(shard))) {
            beginAdmitted(point, failure);
            return;
        }
        phase = Phase.ADMITTING;
        CompletableFuture<Long> deletedSerial = gate == null
                ? admissions.deletedSerial(shard, channel.full(), new Requester(share, lifetime))
                : gate.admit(point == null ? 0 : point.lastSerial()).thenApply(Admission::deletedSerial);
        var _ = deletedSerial.whenComplete((deleted, refusal) -> loop.execute(() -> {
            if (phase != Phase.ADMITTING) {
                return;
            }
            if (refusal != null) {
                beginAdmitted(null, refusal);
            } else if (resumes && point != null && point.nextSerial() > 1 && point.nextSerial() <= deleted) {
                end(Errors.of(
                        Reason.REASON_POSITION_LOST,
                        Checks.text(
                                "serial",
                                point.nextSerial() - 1,
                                "a position in the present room; the room of that one was deleted")));
            } else {
                beginAdmitted(point, failure);
            }
        }));
    }

    private void beginAdmitted(@Nullable StartPoint point, @Nullable Throwable failure) {
        if (point == null) {
            end(PeerErrors.ofRead(Objects.requireNonNull(failure)));
            return;
        }
        phase = Phase.LIVE;
        epoch = point.epoch();
        next = point.nextSerial();
        caughtUpAt = point.lastSerial();
        // The last serial of a forgotten channel rises without a message, so the ring may never reach it.
        storeThrough =
                ring.endsBefore(next) ? point.lastSerial() : Math.min(ring.outdatedThrough(), point.lastSerial());
        if (point.ancestor() == 0) {
            outlet.started(this, epoch, next - 1, point.lastSerial());
        } else {
            // Clients of the first release accept only their own epoch in the first frame.
            outlet.started(this, point.ancestor(), next - 1, point.lastSerial());
            outlet.continued(this, epoch, next - 1);
        }
        tellCaughtUp();
        outlet.wantsToSend(this);
    }

    private void end(Error error) {
        close();
        outlet.ended(this, error);
    }

    private boolean takeFromRing() {
        int countMax = (int) Math.min(demand, parts.limits.batchMessagesMax());
        TailRing.Slice slice = ring.take(slot, countMax, parts.limits.batchBytesMax());
        if (slice.lost()) {
            slot = TailRing.NOT_COVERED;
            return true;
        }
        if (gate != null && reachesBeyond(gate, slice)) {
            return takeAllowed(gate, slice);
        }
        boolean passesOmitted = summarised && slice.lastSerial() >= next;
        if (slice.messages().isEmpty() && !passesOmitted) {
            readers.await(this);
            return false;
        }
        if (!adopt(slice.epoch())) {
            return false;
        }
        List<TailMessage> messages = withoutEarlierEphemerals(slice.messages());
        slot += slice.messages().size();
        if (!slice.messages().isEmpty()) {
            parts.metrics.fromRing(slice.messages(), slice.arrivedNanos());
        }
        deliver(messages, summarised);
        if (passesOmitted && phase == Phase.LIVE) {
            reportSkipped();
            next = slice.lastSerial() + 1;
            tellCaughtUp();
        }
        return true;
    }

    private static boolean reachesBeyond(RoomGate present, TailRing.Slice slice) {
        return slice.lastSerial() > present.pass().through()
                || present.allowed(slice.messages()).size() < slice.messages().size();
    }

    /** The next turn ends the subscription, or asks for another admission. */
    private boolean takeAllowed(RoomGate present, TailRing.Slice slice) {
        long through = present.pass().through();
        if (!adopt(slice.epoch())) {
            return false;
        }
        deliver(withoutEarlierEphemerals(slice.messages()), summarised);
        slot = TailRing.NOT_COVERED;
        if (summarised && through == present.pass().endsAt()) {
            next = Math.max(next, through + 1);
        }
        return true;
    }

    /** Ephemeral messages are for those who were there; the ring may still hold some from before the subscription. */
    private List<TailMessage> withoutEarlierEphemerals(List<TailMessage> messages) {
        if (slot >= attachSlot) {
            return messages;
        }
        List<TailMessage> mine = new ArrayList<>(messages.size());
        for (int i = 0; i < messages.size(); i++) {
            if (slot + i >= attachSlot || !messages.get(i).ephemeral()) {
                mine.add(messages.get(i));
            }
        }
        return mine;
    }

    private boolean readStore(Pump pump) {
        if (!pump.mayRead(this)) {
            return false;
        }
        reading = true;
        int countMax = (int) Math.min(demand, parts.limits.batchMessagesMax());
        ChannelQuery query = ChannelQuery.forward(channel.full(), next, countMax, parts.limits.batchBytesMax())
                .withinLogBytes(PAGE_LOG_BYTES_MAX);
        parts.metrics.storeRead();
        parts.reads
                .onBehalfOf(new Requester(share, lifetime))
                .page(shard, query, false)
                .whenComplete((page, failure) -> loop.execute(() -> outlet.sendInTurn(() -> {
                    reading = false;
                    try {
                        if (phase == Phase.LIVE) {
                            wasRead(page);
                        }
                    } finally {
                        pump.hasRead(page == null ? 0 : wireBytes(page));
                    }
                })));
        return false;
    }

    /** An estimate that also covers the gateway's JSON, which repeats the channel's name with every message. */
    private long wireBytes(ChannelPage page) {
        long events = (long) page.messages().size() + page.gaps().size();
        long bytes = events * (EVENT_FRAMING_BYTES + Utf8.encodedLength(channel.full()));
        for (TailMessage each : page.messages()) {
            bytes += each.encoded().size();
        }
        return bytes;
    }

    private void wasRead(@Nullable ChannelPage page) {
        long before = next;
        if (page != null) {
            if (!adopt(page.extent().epoch())) {
                return;
            }
            deliver(page);
        }
        if (next > before) {
            fruitless = 0;
            outlet.wantsToSend(this);
        } else {
            awaitOrRetry(page == null);
        }
    }

    /** The store had nothing: either the ring will, or the replica is behind, or nobody answered. */
    private void awaitOrRetry(boolean failed) {
        if (!failed && joinRing() != TailRing.NOT_COVERED) {
            outlet.wantsToSend(this);
        } else if (!failed && !ring.isStarted()) {
            readers.await(this);
        } else {
            loop.schedule(PAUSES.delay(fruitless++).toMillis(), () -> outlet.wantsToSend(this));
        }
    }

    /** A page's messages and gaps in the order of their serials. */
    private void deliver(ChannelPage page) {
        List<TailMessage> run = new ArrayList<>();
        int gap = 0;
        List<HistoryGap> gaps = page.gaps();
        for (TailMessage each : page.messages()) {
            while (gap < gaps.size() && gaps.get(gap).getFirstSerial() < each.serial()) {
                deliver(run, false);
                run.clear();
                skip(gaps.get(gap++));
            }
            run.add(each);
        }
        deliver(run, false);
        gaps.subList(gap, gaps.size()).forEach(this::skip);
        if (page.messages().isEmpty() && gaps.isEmpty() && page.extent().firstSerial() > next) {
            skip(next, page.extent().firstSerial() - 1, GapCause.GAP_CAUSE_RETENTION);
        }
    }

    /** @param thinned whether they come from a ring that has left out the serials between them */
    private void deliver(List<TailMessage> read, boolean thinned) {
        List<TailMessage> allowed = gate == null ? read : gate.allowed(read);
        List<TailMessage> messages = sinceMillis == 0 ? allowed : skipEarly(allowed, thinned);
        List<TailMessage> fresh = new ArrayList<>(messages.size());
        long expected = next;
        for (TailMessage each : messages) {
            long after = each.ephemeral() ? each.serial() : each.serial() - 1;
            if (thinned ? after >= expected - 1 : after == expected - 1) {
                fresh.add(each);
                expected = each.serial() + 1;
            } else if (!each.ephemeral() && each.serial() > expected) {
                slot = TailRing.NOT_COVERED;
                break;
            }
        }
        if (!fresh.isEmpty()) {
            reportSkipped();
            sinceMillis = 0;
            next = expected;
            if (summarised && !thinned) {
                fresh.removeIf(Thinning::omits);
            }
            if (admission == null || admission.firstSerial() <= 1) {
                send(fresh);
            } else {
                sendVisible(fresh, admission);
            }
        }
        tellCaughtUp();
    }

    /** A gap takes the place of each hidden message, unless the subscription's serials have gaps anyway. */
    private void sendVisible(List<TailMessage> messages, Admission admitted) {
        List<TailMessage> run = new ArrayList<>();
        for (TailMessage each : messages) {
            if (!admitted.hides(each)) {
                run.add(each);
            } else if (!summarised) {
                if (!run.isEmpty()) {
                    send(run);
                    run = new ArrayList<>();
                }
                outlet.gap(this, epoch, each.serial(), each.serial(), GapCause.GAP_CAUSE_BEFORE_JOIN);
            }
        }
        if (!run.isEmpty() || summarised) {
            send(run);
        }
    }

    private void send(List<TailMessage> messages) {
        if (messages.isEmpty()) {
            send(SummaryCursor.progress(epoch, next - 1));
        } else {
            demand -= messages.size();
            outlet.messages(this, epoch, messages);
            parts.metrics.delivered(shard, messages.size());
        }
    }

    /** Moves past the leading messages from before the start time, and returns the others. */
    private List<TailMessage> skipEarly(List<TailMessage> messages, boolean thinned) {
        int early = 0;
        for (TailMessage each : messages) {
            if (each.timeMillis() >= sinceMillis || (each.serial() > next && !thinned)) {
                break;
            }
            if (!each.ephemeral() && each.serial() >= next) {
                skippedEarly += each.serial() + 1 - next;
                next = each.serial() + 1;
            }
            early++;
        }
        return messages.subList(early, messages.size());
    }

    /** One gap for all skipped messages, sent only when the client needs it to follow the next event. */
    private void reportSkipped() {
        if (skippedEarly > 0) {
            outlet.gap(this, epoch, next - skippedEarly, next - 1, GapCause.GAP_CAUSE_BEFORE_START);
            skippedEarly = 0;
        }
    }

    private void skip(HistoryGap gap) {
        skip(gap.getFirstSerial(), gap.getLastSerial(), gap.getCause());
    }

    private void skip(long first, long last, GapCause cause) {
        if (last < next || first > next) {
            return;
        }
        reportSkipped();
        if (cause == GapCause.GAP_CAUSE_RETENTION && ring.wereUnused(next, last)) {
            outlet.unused(this, epoch, next, last);
        } else {
            outlet.gap(this, epoch, next, last, cause);
        }
        next = last + 1;
        tellCaughtUp();
    }

    /**
     * Takes over the channel's first epoch.
     *
     * @return false if what was read is of another epoch and must not be sent
     */
    private boolean adopt(long readEpoch) {
        if (epoch == 0) {
            epoch = readEpoch;
        }
        if (readEpoch == epoch || readEpoch == 0) {
            return true;
        }
        askForEpoch();
        return false;
    }

    /** Either the epoch has changed, or a replica has not heard of the present one yet. The leader knows which. */
    private void askForEpoch() {
        reading = true;
        slot = TailRing.NOT_COVERED;
        parts.reads
                .head(shard, channel.full(), true)
                .whenComplete((extent, failure) -> loop.execute(() -> {
                    if (phase != Phase.LIVE) {
                        return;
                    }
                    if (extent != null && extent.epoch() != 0 && extent.epoch() != epoch && !tail.isDeleted()) {
                        reading = false;
                        changeEpoch(extent);
                    } else {
                        loop.schedule(PAUSES.delay(fruitless++).toMillis(), () -> {
                            reading = false;
                            outlet.wantsToSend(this);
                        });
                    }
                }));
    }

    private void changeEpoch(ChannelExtent extent) {
        reportSkipped();
        Error refusal = Positions.refusal(extent, epoch, next - 1);
        if (refusal != null && refusal.getReason() == Reason.REASON_POSITION_LOST) {
            end(refusal);
            return;
        }
        epoch = extent.epoch();
        storeThrough = 0;
        caughtUpAt = Math.min(caughtUpAt, extent.lastSerial());
        if (refusal == null) {
            outlet.continued(this, epoch, next - 1);
        } else {
            outlet.gap(this, epoch, 0, 0, GapCause.GAP_CAUSE_NEW_EPOCH);
            next = 1;
        }
        if (phase == Phase.LIVE) {
            tellCaughtUp();
            outlet.wantsToSend(this);
        }
    }

    private void tellCaughtUp() {
        if (!caughtUp && next > caughtUpAt) {
            caughtUp = true;
            reportSkipped();
            outlet.caughtUp(this, epoch, next - 1);
        }
    }

    private enum Phase {
        STARTING,
        ADMITTING,
        LIVE,
        CLOSED
    }

    /**
     * What all subscriptions of a node share.
     *
     * @param tails live ends of the channels
     * @param reads the store
     * @param folded the totals of summaries
     * @param viewers counts the subscriptions that ask for it
     * @param starts turns a start into a serial
     * @param limits of the fan-out
     * @param metrics counts
     */
    record Parts(
            ChannelTails tails,
            ChannelReads reads,
            FoldedReads folded,
            ViewerCounts viewers,
            StartResolver starts,
            FanoutLimits limits,
            FanoutMetrics metrics,
            TimeSource time) {}
}
