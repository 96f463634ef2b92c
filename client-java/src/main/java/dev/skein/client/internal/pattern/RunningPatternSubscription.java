package dev.skein.client.internal.pattern;

import dev.skein.client.PatternListener;
import dev.skein.client.PatternSubscription;
import dev.skein.client.Reason;
import dev.skein.client.ResumeToken;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.client.StartPoint;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.internal.core.MessageReader;
import dev.skein.client.internal.core.Wire;
import dev.skein.client.internal.stream.ReopeningStreams;
import dev.skein.client.internal.stream.StreamContext;
import dev.skein.core.Checks;
import dev.skein.proto.client.v1.PatternEvent;
import dev.skein.proto.client.v1.PatternEvents;
import dev.skein.proto.client.v1.PatternPosition;
import dev.skein.proto.client.v1.SubscribePatternRequest;
import dev.skein.proto.client.v1.SubscribePatternResponse;
import dev.skein.wire.PatternToken;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Buffers a pattern subscription's responses, and hands their events to the listener one at a time. */
final class RunningPatternSubscription implements PatternSubscription {
    private static final Logger LOG = LoggerFactory.getLogger(RunningPatternSubscription.class);
    private static final long BUFFERED_BYTES_MAX = 16 << 20;

    /** After so many events, other listeners get the thread. A response is not divided. */
    private static final int EVENTS_PER_TURN = 256;

    private final String pattern;
    private final SubscribeOptions options;
    private final PatternListener listener;
    private final StreamContext context;
    private final PatternStream stream;
    private final long sinceMillis;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final Queue<SubscribePatternResponse> responses = new ConcurrentLinkedQueue<>();
    private final AtomicInteger bufferedEvents = new AtomicInteger();
    private final AtomicLong bufferedBytes = new AtomicLong();
    private final AtomicLong demand;

    /** Reasons to look at the buffer. The thread that raises it from zero schedules a turn. */
    private final AtomicInteger signals = new AtomicInteger();

    /** After the last event from which the listener has returned. */
    private volatile @Nullable PatternCursor taken;

    private volatile boolean silenced;
    private volatile @Nullable Ending ending;

    // Of the thread that has the turn.
    private final MessageReader reader = new MessageReader("");
    private @Nullable Present present;
    private int nextEvent;
    private boolean caughtUp;
    private boolean over;

    private record Ending(Optional<SkeinException> cause) {}

    /** The event that the listener is handling, and on which thread. */
    private record Present(Thread thread, int shard, PatternPosition after) {}

    RunningPatternSubscription(
            SubscribePatternRequest request,
            SubscribeOptions options,
            PatternListener listener,
            ReopeningStreams streams) {
        this.pattern = request.getPattern();
        this.options = options;
        this.listener = listener;
        this.context = streams.context();
        this.sinceMillis =
                options.start() instanceof StartPoint.Since since ? since.time().toEpochMilli() : 0;
        this.demand = new AtomicLong(options.explicitDemand() ? 0 : Long.MAX_VALUE);
        this.stream = new PatternStream(request, this, streams);
    }

    @Override
    public String pattern() {
        return pattern;
    }

    @Override
    public CompletableFuture<Void> started() {
        return started.copy();
    }

    @Override
    public void request(long messages) {
        Checks.check(messages >= 1, "messages", messages, "at least 1");
        demand.updateAndGet(before -> before + messages < 0 ? Long.MAX_VALUE : before + messages);
        signal();
    }

    @Override
    public Optional<ResumeToken> resumeToken() {
        PatternCursor cursor = taken;
        if (cursor == null) {
            return Optional.empty();
        }
        Present event = present;
        if (event != null && event.thread == Thread.currentThread()) {
            cursor = cursor.copy();
            cursor.advance(event.shard, event.after);
        }
        return Optional.of(ResumeToken.of(cursor.token().toByteArray()));
    }

    @Override
    public void close() {
        silenced = true;
        context.loop().execute(() -> stream.end(Optional.empty()));
    }

    /** For the loop only, like the four methods that follow. */
    PatternStream stream() {
        return stream;
    }

    boolean hasRoom() {
        return bufferedEvents.get() < options.bufferedMessages() && bufferedBytes.get() < BUFFERED_BYTES_MAX;
    }

    /** A later stream starts where the buffer ends, so only the first one matters here. */
    void start(PatternToken token) {
        if (taken == null) {
            taken = new PatternCursor(token);
            context.callbacks().execute(() -> started.complete(null));
        }
    }

    void put(SubscribePatternResponse response) {
        bufferedEvents.addAndGet(weight(response));
        bufferedBytes.addAndGet(response.getSerializedSize());
        responses.add(response);
        signal();
    }

    void ended(Optional<SkeinException> cause) {
        if (taken == null) {
            SkeinException refusal = cause.orElseGet(() -> new SkeinException(
                    Reason.CLIENT_CLOSED, "the subscription was closed", RetryAdvice.NEVER, Map.of()));
            context.callbacks().execute(() -> started.completeExceptionally(refusal));
        }
        ending = new Ending(cause);
        signal();
    }

    private static int weight(SubscribePatternResponse response) {
        return Math.max(1, response.getEvents().getEventsCount());
    }

    private void signal() {
        if (signals.getAndIncrement() == 0) {
            context.listeners().execute(this::turn);
        }
    }

    private void turn() {
        int seen = signals.get();
        // Read first: every response precedes the end.
        Ending end = ending;
        boolean more = false;
        try {
            more = !over && handResponses();
        } catch (Throwable failure) {
            LOG.warn("The subscription to {} ended because its listener threw an exception", pattern, failure);
            close();
            end = new Ending(Optional.of(
                    new SkeinException(Reason.LISTENER_FAILED, failure.toString(), RetryAdvice.NEVER, Map.of())));
        }
        if (end != null && !more && !over) {
            handEnd(end);
        }
        context.loop().execute(stream::pull);
        if (more || signals.addAndGet(-seen) > 0) {
            context.listeners().execute(this::turn);
        }
    }

    /** Returns true if the turn is used up, and false if nothing more can be handed over now. */
    private boolean handResponses() {
        for (int events = 0; events < EVENTS_PER_TURN; ) {
            SubscribePatternResponse response = responses.peek();
            PatternCursor cursor = taken;
            if (response == null || cursor == null || silenced) {
                return false;
            }
            if (response.hasEvents() && !handEvents(response.getEvents(), cursor)) {
                return false;
            }
            if (response.hasCaughtUp() && !caughtUp) {
                caughtUp = true;
                listener.onCaughtUp();
            }
            responses.remove();
            events += weight(response);
            bufferedEvents.addAndGet(-weight(response));
            bufferedBytes.addAndGet(-response.getSerializedSize());
        }
        return true;
    }

    /** Returns whether all events were taken. */
    private boolean handEvents(PatternEvents events, PatternCursor cursor) {
        long epoch = events.getThrough().getEpoch();
        for (; nextEvent < events.getEventsCount(); nextEvent++) {
            PatternEvent event = events.getEvents(nextEvent);
            boolean wanted = event.hasMessage() && event.getMessage().getTimeMs() >= sinceMillis;
            if (silenced || (wanted && !takeDemand())) {
                return false;
            }
            if (wanted || event.hasGap()) {
                PatternPosition after = PatternCursor.after(event, epoch);
                hand(event, epoch, new Present(Thread.currentThread(), events.getShard(), after));
                cursor.advance(events.getShard(), after);
            }
        }
        nextEvent = 0;
        cursor.advance(events.getShard(), events.getThrough());
        return true;
    }

    private boolean takeDemand() {
        return demand.get() == Long.MAX_VALUE || demand.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    }

    private void hand(PatternEvent event, long epoch, Present position) {
        present = position;
        try {
            if (event.hasGap()) {
                context.counters().gaps.increment();
                listener.onGap(Wire.gap(position.shard, event.getChannel(), epoch, event.getGap()));
            } else {
                listener.onMessage(reader.read(event.getChannel(), epoch, event.getMessage()));
                context.counters().messagesDelivered.increment();
            }
        } finally {
            present = null;
        }
    }

    private void handEnd(Ending end) {
        over = true;
        responses.clear();
        try {
            listener.onClosed(end.cause);
        } catch (Throwable failure) {
            LOG.warn("The listener of {} threw an exception when it was closed", pattern, failure);
        }
    }
}
