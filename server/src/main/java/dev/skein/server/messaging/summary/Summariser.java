package dev.skein.server.messaging.summary;

import com.google.common.primitives.Longs;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.Summary;
import dev.skein.proto.node.v1.RemovalEffect;
import dev.skein.replication.TailBatch;
import dev.skein.replication.TailMessage;
import dev.skein.server.messaging.summary.ChangedTotals.Total;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.RoomChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns one channel's live events into numbered summaries. The first event after a pause is reported at once, and later
 * ones at intervals. Thread-safe.
 *
 * <p>Totals are read from a replica and never counted here, so they are exact whatever was removed or missed. Only the
 * latest summaries are kept. A viewer who has missed one, or is new, is told that their messages are outdated.
 */
public final class Summariser {
    static final long INTERVAL_MILLIS = 250;
    static final long INTERVAL_MILLIS_MAX = 5_000;

    /** The pause after a summary lasts at least this many times as long as its delivery took. */
    static final int PAUSE_PER_DELIVERY = 3;

    /** Forgotten totals make every viewer read again, so one user in a loop must not cause that more often. */
    static final long FORGOTTEN_MILLIS = 30_000;

    static final long NO_ROUND = -1;
    static final int ROUNDS_MAX = 16;

    /** Reads the outlines of messages. */
    public interface Outlines {
        /** @param includes a replica that has this serial will do; empty: the leader must confirm the read */
        CompletableFuture<FoldedHistoryResponse> read(List<Long> serials, OptionalLong includes);
    }

    private final Loop loop;
    private final TimeSource time;
    private final Outlines outlines;
    private final Supplier<CompletableFuture<?>> deliver;
    private final ChangedTotals totals = new ChangedTotals();
    private final List<Round> rounds = new ArrayList<>(0);
    private PendingChanges changes = new PendingChanges();

    private volatile long lastNumber;
    private volatile long intervalMillis = INTERVAL_MILLIS;
    private long lastNumberAtSweep;
    private boolean started;
    private boolean closed;
    private boolean requested;
    private boolean hasForgotten;
    private long epoch;
    private long lastSerial;

    /** A summary is being read, or the interval after it has not passed. */
    private boolean busy;

    /** Counts what can change totals without a serial. Until a confirmed read follows it, a replica may lack that. */
    private long undone;

    private long undoneConfirmed;

    /** @param deliver called on the loop after each summary; completes when the subscriptions have sent it */
    public Summariser(Loop loop, TimeSource time, Outlines outlines, Supplier<CompletableFuture<?>> deliver) {
        this.time = time;
        this.loop = loop;
        this.outlines = outlines;
        this.deliver = deliver;
    }

    /** A source reports everything after a position. If it is not the first, removals may have been missed. */
    public synchronized void started(long sourceEpoch, long serial) {
        if (started) {
            outdate();
        }
        boolean isNewEpoch = sourceEpoch != 0 && sourceEpoch != epoch;
        if (isNewEpoch) {
            forgetRounds();
        }
        lastSerial = isNewEpoch ? serial : Math.max(lastSerial, serial);
        epoch = sourceEpoch == 0 ? epoch : sourceEpoch;
        started = true;
    }

    public synchronized void appended(TailBatch batch) {
        if (epoch != 0 && epoch != batch.epoch()) {
            started(batch.epoch(), 0);
        }
        epoch = batch.epoch();
        for (TailMessage each : batch.messages()) {
            if (!each.ephemeral() && each.serial() > lastSerial) {
                lastSerial = each.serial();
                note(each);
            }
        }
        schedule();
    }

    public synchronized void removed(HistoryGap gap, RemovalEffect effect) {
        if (effect != RemovalEffect.REMOVAL_EFFECT_IMPLIED) {
            changes.add(gap);
        }
        if (effect == RemovalEffect.REMOVAL_EFFECT_UNDOES_CHANGES) {
            outdate();
        }
        schedule();
    }

    /** The pause after the last summary. */
    public long intervalMillis() {
        return intervalMillis;
    }

    /** Asks for a summary although there may be nothing to report. */
    public synchronized void request() {
        requested = true;
        schedule();
    }

    /** Forgets the summaries that were there at the last call, so that a quiet channel holds none. */
    public synchronized void sweep() {
        rounds.removeIf(round -> round.number <= lastNumberAtSweep);
        lastNumberAtSweep = lastNumber;
    }

    /** The round after a number; null if there is none yet, or if the channel is in another epoch. */
    @Nullable
    Round after(long number, long ofEpoch) {
        if (number == lastNumber) {
            return null;
        }
        synchronized (this) {
            if (!started || (ofEpoch != epoch && epoch != 0 && ofEpoch != 0)) {
                return null;
            }
            long behind = lastNumber - number;
            if (behind <= rounds.size()) {
                return rounds.get(rounds.size() - (int) behind);
            }
            PendingChanges missed = new PendingChanges();
            missed.outdated = true;
            return new Round(lastNumber, atEnd(), missed, 0);
        }
    }

    private void note(TailMessage message) {
        MessageBody body = message.stored().getBody();
        String user = Authors.user(body);
        if (Thinning.isSummarised(body.getChange())) {
            changes.add(RoomChanges.subject(body), message.serial(), body.getChange());
            if (ChangeKinds.isOfRoom(body.getChange())) {
                changes.roomChanged(user, message.serial(), body.getChange().getRoom());
            }
        }
        if (ChangeKinds.isReaction(body.getChange().getKind())) {
            change(new Total(body.getChange().getTarget(), body.getChange().getReaction()), user);
        } else if (message.expiresMillis() != Long.MAX_VALUE) {
            changes.expires(message.serial(), message.expiresMillis());
        }
    }

    private void change(Total total, String user) {
        if (!totals.add(total, user) && !hasForgotten) {
            hasForgotten = true;
            loop.schedule(FORGOTTEN_MILLIS, this::reportForgotten);
        }
    }

    private synchronized void reportForgotten() {
        hasForgotten = false;
        changes.outdated = true;
        schedule();
    }

    private void outdate() {
        changes.outdated = true;
        undone++;
        schedule();
    }

    /** Their serials mean nothing in another epoch. Skipping a number tells every cursor that it has missed one. */
    private synchronized void forgetRounds() {
        rounds.clear();
        lastNumber = lastNumber + 1;
    }

    private void schedule() {
        if (!busy && !closed && (requested || !changes.isEmpty() || !totals.isEmpty())) {
            busy = true;
            loop.execute(this::summarise);
        }
    }

    private Summary.Builder atEnd() {
        return Summary.newBuilder()
                .setPosition(Position.newBuilder().setEpoch(epoch).setSerial(lastSerial));
    }

    private void summarise() {
        Draft draft;
        synchronized (this) {
            draft = new Draft(atEnd(), changes, totals.take(), undone, undone == undoneConfirmed);
            changes = new PendingChanges();
            requested = false;
        }
        if (draft.changed.isEmpty()) {
            publish(draft, null);
            return;
        }
        List<Long> serials =
                draft.changed.stream().map(Total::serial).distinct().sorted().toList();
        OptionalLong includes =
                draft.local ? OptionalLong.of(draft.summary.getPosition().getSerial()) : OptionalLong.empty();
        var _ = outlines.read(serials, includes)
                .whenComplete((page, failure) -> loop.execute(() -> publish(draft, page)));
    }

    private record Draft(
            Summary.Builder summary, PendingChanges changes, List<Total> changed, long undone, boolean local) {}

    /** Without outlines, the totals wait for the next summary. */
    private void publish(Draft draft, @Nullable FoldedHistoryResponse page) {
        synchronized (this) {
            long draftEpoch = draft.summary.getPosition().getEpoch();
            if (page != null && page.getPosition().getEpoch() == draftEpoch) {
                ChangedTotals.report(draft.changed, page.getMessagesList(), draft.summary);
                draft.summary.setTotalsSerial(page.getPosition().getSerial());
                undoneConfirmed = draft.undone;
            } else if (draftEpoch == epoch) {
                draft.changed.forEach(total -> change(total, ""));
            }
            if (draftEpoch == epoch || draftEpoch == 0) {
                if (rounds.size() == ROUNDS_MAX) {
                    rounds.remove(0);
                }
                rounds.add(new Round(lastNumber + 1, draft.summary, draft.changes, time.wallMillis()));
                lastNumber = lastNumber + 1;
            }
        }
        long beganNanos = time.nanoTime();
        var _ = deliver.get().thenRun(() -> pauseAfter(time.nanoTime() - beganNanos));
    }

    /** On an overloaded node summaries become rarer, and leave the loops to messages and requests. */
    private void pauseAfter(long deliveryNanos) {
        long millis = PAUSE_PER_DELIVERY * TimeUnit.NANOSECONDS.toMillis(deliveryNanos);
        intervalMillis = Longs.constrainToRange(millis, INTERVAL_MILLIS, INTERVAL_MILLIS_MAX);
        loop.schedule(intervalMillis, this::resume);
    }

    private synchronized void resume() {
        busy = false;
        schedule();
    }

    /** The channel has no subscriptions left. */
    public synchronized void close() {
        closed = true;
    }
}
