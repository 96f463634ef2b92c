package dev.skein.client.internal.core;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import dev.skein.core.Backoff;
import dev.skein.proto.error.v1.Error;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One client's publishes to one shard, in order. They leave in <i>attempts</i>: one section each, of as many publishes as wait and may go
 * together.
 *
 * <p>The server takes producer sequences strictly one after the other, so order is kept by numbering alone. A publish gets its number
 * when it is first sent, and at most {@link #WINDOW} numbers are unanswered at a time: the server remembers the serials of that many,
 * so each resend finds its original. A resend may draw the borders between small sections anew.
 *
 * <p>When an answer says "not now" or "not in this order", the lane <i>rewinds</i>: it sends nothing more until every attempt under way
 * has been answered, waits a little, and then sends all that is left, in order. While it rewinds it also closes numbering holes: a
 * publish that was refused without using up its sequence leaves one, and nothing behind a hole can have been taken, so those behind
 * it move up.
 */
final class PublishLane {

    /** Messages that are numbered and not answered; the server remembers this many sequences. */
    static final int WINDOW = 8_192;

    /** Attempts under way at once. Full sections of small messages then fill the window; more would only queue at the leader. */
    static final int ATTEMPTS_MAX = 8;

    /**
     * The same for small sections while the lane is congested. A section costs a node about the same whatever its size,
     * so fewer and larger ones let its queues drain.
     */
    static final int CONGESTED_ATTEMPTS_MAX = 2;

    /** A longer delay means congestion. It exceeds what a leader's move to another continent adds to a response. */
    static final Duration CONGESTION_DELAY = Duration.ofMillis(500);

    /** The shard count of the namespace that the sequences are for. */
    final int shards;

    private final Supplier<ByteString> newProducer;
    private final Backoff backoff;
    private final Deque<PendingPublish> numbered = new ArrayDeque<>();
    private final Deque<PendingPublish> resend = new ArrayDeque<>();
    private final AnswerTimes answerTimes = new AnswerTimes();
    private final WaitingLine waiting = new WaitingLine();

    private ByteString producer;
    private long nextSequence = 1;

    /** The server has used up every sequence up to this one. */
    private long takenThrough;

    private int underWay;
    private boolean congested;
    private boolean rewinding;
    private boolean closesHole;
    private long resumeAtNanos;

    /** Since when nodes have denied the namespace; empty once a publish is taken. */
    private OptionalLong unknownSinceNanos = OptionalLong.empty();

    private long dueNanos = Long.MAX_VALUE;

    /** The server's last temporary refusal, and the last request that had been sent when it came. */
    private @Nullable Error lastRefusal;

    private long lastRequestBeforeRefusal;

    /** The desk's: it stands in the queue of lanes to look at. */
    boolean queued;

    /** The desk's: the shard's leader according to the last response; empty when that named none. */
    String leader = "";

    /** The desk's: the session that carries all attempts under way. */
    @Nullable
    Consumer<SectionFrame> session;

    /** The desk's: a timer will look at it. */
    boolean wakePlanned;

    /** The desk's: the refusal that showed that the namespace was deleted. While it is set, nothing is sent. */
    @Nullable
    Error outdated;

    PublishLane(int shards, ByteString producer, Supplier<ByteString> newProducer, RandomGenerator random) {
        this.shards = shards;
        this.producer = producer;
        this.newProducer = newProducer;
        this.backoff = Backoff.withFullJitter(Duration.ofMillis(20), Duration.ofSeconds(1), random);
    }

    ByteString producer() {
        return producer;
    }

    void add(PendingPublish publish) {
        waiting.add(publish);
    }

    /** When to ask for the {@link #next} attempt again, if there was none only because of the time; else {@link Long#MAX_VALUE}. */
    long dueNanos() {
        return dueNanos;
    }

    boolean hasAttemptsUnderWay() {
        return underWay > 0;
    }

    /** Whether what it has to send would gain by waiting for more. */
    boolean mayGather(SectionSize size) {
        return !rewinding && resend.isEmpty() && waiting.peek() != null && !waiting.isWorthASection(size);
    }

    /** The attempt to send now, numbered, or nothing. The caller must send it. */
    Optional<Attempt> next(long nowNanos, SectionSize size) {
        dueNanos = Long.MAX_VALUE;
        if (outdated != null || (rewinding && !finishRewind(nowNanos))) {
            return Optional.empty();
        }
        int attemptsMax = congested && mayGather(size) ? CONGESTED_ATTEMPTS_MAX : ATTEMPTS_MAX;
        if (sendable() == null || underWay >= attemptsMax) {
            return Optional.empty();
        }
        underWay++;
        return Optional.of(attempt(size));
    }

    /** By how much the answer to an attempt took longer than the way there and back. */
    long answeredAfter(Attempt attempt, long nowNanos) {
        return answerTimes.beyondTheWay(nowNanos - attempt.sentNanos, nowNanos);
    }

    /** Reports the latest delay: the queueing time of a response, or the length of an outage that has ended. */
    void delayed(long nanos) {
        congested = nanos > CONGESTION_DELAY.toNanos();
    }

    /** The session has answered. What becomes of the attempt's publishes must be said next. */
    void answered(Attempt attempt) {
        underWay--;
        attempt.publishes.forEach(publish -> publish.underWay = false);
    }

    /** The server has settled the attempt and its sequences are used up. */
    void settleTaken(Attempt attempt) {
        unknownSinceNanos = OptionalLong.empty();
        if (attempt.isPresent()) {
            // Numbers of a former producer say nothing about the present one's.
            takenThrough = Math.max(takenThrough, attempt.lastSequence());
            backoff.reset();
        }
        settle(attempt);
    }

    /** The server has settled the attempt under a former producer. */
    void settleUnnumbered(Attempt attempt) {
        settle(attempt);
    }

    /** The server has refused the attempt for good without using up its sequences. */
    void settleRefused(Attempt attempt, long nowNanos) {
        settle(attempt);
        rewind(nowNanos, Duration.ZERO);
        closesHole = true;
    }

    /** Whether it rewinds after a refusal. What was sent behind that is out of order, which is no reason to wait. */
    boolean closesHole() {
        return closesHole;
    }

    /**
     * Settles and returns the messages that already waited behind a refused attempt, for its channel. Sent one by one, they
     * would hold up the lane's other channels. It stops at a change, which may join the room, and at what may be a retry.
     */
    List<PendingPublish> settleFollowers(Attempt refused) {
        Channel channel = refused.publishes.get(0).channel;
        List<PendingPublish> followers = Stream.concat(numbered.stream(), Streams.stream(waiting.publishes()))
                .filter(publish -> !publish.settled && publish.channel.equals(channel))
                .takeWhile(publish -> publish.lastRequestBefore < refused.requestId
                        && !publish.maybeTaken
                        && !publish.messages.goesAlone
                        && !publish.messages.hasId)
                .toList();
        followers.forEach(publish -> publish.settled = true);
        waiting.removeIf(publish -> publish.settled);
        removeSettled();
        return followers;
    }

    /** Remembers a temporary refusal. It holds up every publish of the lane, also those that were not sent. */
    void refused(Error error, long lastRequestId) {
        lastRefusal = error;
        lastRequestBeforeRefusal = lastRequestId;
    }

    /** The last refusal that has held up a publish, to explain its timeout. */
    Optional<Error> refusalBefore(PendingPublish publish) {
        return Optional.ofNullable(lastRefusal).filter(_ -> lastRequestBeforeRefusal >= publish.lastRequestBefore);
    }

    /** What is open of the attempt has to be sent again. */
    void retry(long nowNanos, Duration atLeast) {
        Duration delay = backoff.next();
        rewind(nowNanos, delay.compareTo(atLeast) > 0 ? delay : atLeast);
    }

    /** What is open of the attempt has to be sent again, each publish by itself, so that each gets a word of its own. */
    void retryOneByOne(Attempt attempt, long nowNanos) {
        attempt.publishes.forEach(publish -> publish.alone = true);
        rewind(nowNanos, Duration.ZERO);
    }

    /** A node does not know the namespace. Returns how long that has lasted. */
    Duration namespaceUnknownFor(long nowNanos) {
        if (unknownSinceNanos.isEmpty()) {
            unknownSinceNanos = OptionalLong.of(nowNanos);
        }
        return Duration.ofNanos(nowNanos - unknownSinceNanos.getAsLong());
    }

    long takenThrough() {
        return takenThrough;
    }

    /** No sequence up to this one will be sent again. One that is taken but unanswered still needs its receipt. */
    long confirmedThrough() {
        PendingPublish unsettled = numbered.peek();
        return unsettled == null ? takenThrough : Math.min(takenThrough, unsettled.firstSequence - 1);
    }

    /**
     * Goes on as a new producer, because the server doesn't know this one any more.
     *
     * @return the publishes that may have been taken under the old identity; they have left the lane
     */
    List<PendingPublish> changeProducer(long nowNanos) {
        List<PendingPublish> uncertain =
                numbered.stream().filter(p -> p.maybeTaken && !p.settled).toList();
        uncertain.forEach(publish -> publish.settled = true);
        removeSettled();
        producer = newProducer.get();
        takenThrough = 0;
        rewind(nowNanos, Duration.ZERO);
        return uncertain;
    }

    /** Removes all publishes that are not settled, in order; the lane is not used again. */
    List<PendingPublish> drain() {
        List<PendingPublish> open = new ArrayList<>();
        numbered.stream().filter(publish -> !publish.settled).forEach(open::add);
        waiting.publishes().forEach(open::add);
        numbered.clear();
        resend.clear();
        waiting.removeIf(publish -> true);
        return open;
    }

    boolean isRewinding() {
        return rewinding;
    }

    /** The session is gone: what was under way may have been taken; everything unanswered is sent again in the next one. */
    void sessionLost() {
        for (PendingPublish publish : numbered) {
            if (publish.underWay) {
                publish.maybeTaken = true;
                publish.underWay = false;
            }
        }
        underWay = 0;
        rewinding = true;
        outdated = null;
        resumeAtNanos = Long.MIN_VALUE;
        backoff.reset();
    }

    /** Removes publishes that were never sent. */
    void removeWaitingIf(Predicate<PendingPublish> over) {
        waiting.removeIf(over);
    }

    /** Everything that has been numbered and not settled. */
    Iterable<PendingPublish> numbered() {
        return numbered;
    }

    /** Everything that has not been numbered. */
    Iterable<PendingPublish> waiting() {
        return waiting.publishes();
    }

    private boolean finishRewind(long nowNanos) {
        if (underWay > 0) {
            return false;
        }
        if (nowNanos < resumeAtNanos) {
            dueNanos = resumeAtNanos;
            return false;
        }
        rewinding = false;
        closesHole = false;
        nextSequence = takenThrough + 1;
        resend.clear();
        for (PendingPublish publish : numbered) {
            if (!publish.settled) {
                numberAgain(publish);
                resend.add(publish);
            }
        }
        return true;
    }

    private Attempt attempt(SectionSize size) {
        waiting.groupByChannel(Math.min(size.messagesMax(), room()), size.bytesMax());
        Attempt attempt = new Attempt(this, take());
        for (PendingPublish next = sendable(); next != null; next = sendable()) {
            if (!attempt.takes(next, sequenceOfNext(), size)) {
                break;
            }
            attempt.add(take());
        }
        attempt.seal();
        return attempt;
    }

    /** The first in line, unless it must wait for room in the window. */
    private @Nullable PendingPublish sendable() {
        PendingPublish again = resend.peek();
        if (again != null) {
            return again;
        }
        PendingPublish next = waiting.peek();
        return next != null && fits(next) ? next : null;
    }

    private long sequenceOfNext() {
        PendingPublish again = resend.peek();
        return again != null ? again.firstSequence : nextSequence;
    }

    private PendingPublish take() {
        if (!resend.isEmpty()) {
            return resend.remove();
        }
        PendingPublish next = waiting.remove();
        number(next);
        numbered.add(next);
        return next;
    }

    private boolean fits(PendingPublish next) {
        return numbered.isEmpty() || next.size() <= room();
    }

    /** Messages that may be numbered before others are answered. */
    private int room() {
        PendingPublish first = numbered.peek();
        return first == null ? WINDOW : (int) (first.firstSequence + WINDOW - nextSequence);
    }

    private void number(PendingPublish publish) {
        publish.firstSequence = nextSequence;
        nextSequence += publish.size();
    }

    /** What is known to be taken, because something behind it was, keeps its number; the rest closes up. */
    private void numberAgain(PendingPublish publish) {
        if (publish.lastSequence() > takenThrough) {
            number(publish);
        }
    }

    private void rewind(long nowNanos, Duration delay) {
        long due = nowNanos + delay.toNanos();
        resumeAtNanos = rewinding ? Math.max(resumeAtNanos, due) : due;
        rewinding = true;
    }

    private void settle(Attempt attempt) {
        attempt.publishes.forEach(publish -> publish.settled = true);
        removeSettled();
    }

    private void removeSettled() {
        while (!numbered.isEmpty() && numbered.peek().settled) {
            numbered.remove();
        }
    }
}
