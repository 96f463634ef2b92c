package dev.skein.cli.replay;

import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinClientBuilder;
import dev.skein.client.SkeinException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * Publishes a chat file at its own pace. The reading thread waits when {@value #IN_FLIGHT_MAX} messages are unanswered, so a slow cluster
 * slows the replay down and fills no queue.
 */
final class Replay implements AutoCloseable {

    private static final int IN_FLIGHT_MAX = 2_000;
    private static final Duration PROGRESS_EVERY = Duration.ofSeconds(1);
    private static final int MALFORMED_SHOWN_MAX = 10;
    /** A message takes one more permit for each of these, which bounds the bytes in flight too. */
    private static final int PERMIT_BYTES = 2 << 10;
    /** A file that starts with this many malformed lines is not a chat file. */
    private static final int MALFORMED_AT_START_MAX = 1_000;

    private static final long MICROS_MAX = TimeUnit.MINUTES.toMicros(10);

    private final Plan plan;
    private final Output output;
    private final List<SkeinClient> clients = new ArrayList<>();
    private final Semaphore room = new Semaphore(IN_FLIGHT_MAX);
    private final ConcurrentHistogram ackMicros = new ConcurrentHistogram(MICROS_MAX, 3);
    private final LongAdder acked = new LongAdder();
    private final LongAdder duplicates = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private volatile boolean changesOff;
    private long read;
    private long malformed;
    private long startedNanos;
    private long progressNanos;
    private long firstTime = -1;

    /** What to replay. */
    record Plan(Path file, String namespace, double speed, long limit, boolean strict) {}

    Replay(Plan plan, SkeinClientBuilder builder, int clientCount, Output output) {
        this.plan = plan;
        this.output = output;
        for (int i = 0; i < clientCount; i++) {
            clients.add(builder.build());
        }
    }

    Result run() throws IOException, InterruptedException, MalformedLineException {
        startedNanos = System.nanoTime();
        progressNanos = startedNanos;
        try (ChatFile file = ChatFile.open(plan.file())) {
            while (read < plan.limit()) {
                Optional<ChatMessage> next = next(file);
                if (next.isEmpty()) {
                    break;
                }
                read++;
                publish(next.get());
                progress(false);
            }
        }
        acquire(IN_FLIGHT_MAX);
        progress(true);
        return result();
    }

    @Override
    public void close() {
        clients.forEach(SkeinClient::close);
    }

    private Optional<ChatMessage> next(ChatFile file) throws IOException, MalformedLineException {
        MalformedLineException first = null;
        while (read > 0 || malformed < MALFORMED_AT_START_MAX) {
            try {
                Optional<ChatMessage> next = file.next();
                if (next.isPresent() || read > 0 || first == null) {
                    return next;
                }
                break;
            } catch (MalformedLineException bad) {
                malformed++;
                first = first == null ? bad : first;
                if (plan.strict()) {
                    throw bad;
                }
                if (malformed <= MALFORMED_SHOWN_MAX) {
                    output.note(bad.getMessage());
                }
            }
        }
        throw new IOException(plan.file() + ": no valid line; " + first.getMessage());
    }

    private void publish(ChatMessage message) throws InterruptedException {
        waitForItsTime(message);
        String text = new String(JsonStringEncoder.getInstance().quoteAsCharArray(message.text()));
        OutgoingMessage outgoing = OutgoingMessage.of("{\"text\":\"" + text + "\"}");
        // The first message goes alone. It may have to be sent again, and the others must not overtake it.
        int permits = read == 1
                ? IN_FLIGHT_MAX
                : 1 + (outgoing.payload().size() + message.sender().length()) / PERMIT_BYTES;
        acquire(permits);
        long sent = System.nanoTime();
        send(message, outgoing).whenComplete((receipt, failure) -> {
            if (failure == null) {
                took(receipt, sent);
            } else {
                count(failure);
            }
            room.release(permits);
        });
    }

    /** The sender is the author. A namespace without changes lets no service name one, so it gets a header instead. */
    private CompletableFuture<Receipt> send(ChatMessage message, OutgoingMessage outgoing) {
        String channel = message.channelIn(plan.namespace());
        SkeinClient client = clients.get(Math.floorMod(channel.hashCode(), clients.size()));
        if (changesOff || message.sender().isEmpty()) {
            return client.publish(channel, outgoing.withHeader("sender", message.sender()));
        }
        return client.publish(channel, outgoing.withUser(message.sender())).exceptionallyCompose(failure -> {
            if (cause(failure) instanceof SkeinException refused && refused.reason() == Reason.CHANGES_OFF) {
                changesOff = true;
                return send(message, outgoing);
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    private void acquire(int permits) throws InterruptedException {
        while (!room.tryAcquire(permits, PROGRESS_EVERY.toMillis(), TimeUnit.MILLISECONDS)) {
            progress(false);
        }
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private void waitForItsTime(ChatMessage message) {
        if (firstTime < 0) {
            firstTime = message.timeMillis();
        }
        if (plan.speed() == 0) {
            return;
        }
        double dueMillis = (message.timeMillis() - firstTime) / plan.speed();
        long due = startedNanos + (long) (dueMillis * 1e6);
        for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
            LockSupport.parkNanos(Math.min(left, PROGRESS_EVERY.toNanos()));
            progress(false);
        }
    }

    private void took(Receipt receipt, long sentNanos) {
        ackMicros.recordValue(Math.min(MICROS_MAX, (System.nanoTime() - sentNanos) / 1_000));
        acked.increment();
        if (receipt.duplicate()) {
            duplicates.increment();
        }
    }

    private void count(Throwable failure) {
        Throwable cause = cause(failure);
        boolean open = !(cause instanceof SkeinException known) || known.outcomeUnknown();
        (open ? unknown : failed).increment();
        if (failed.sum() + unknown.sum() == 1) {
            output.note("first failure: " + cause.getMessage());
        }
    }

    private void progress(boolean last) {
        long now = System.nanoTime();
        if (!last && now - progressNanos < PROGRESS_EVERY.toNanos()) {
            return;
        }
        progressNanos = now;
        String text = String.format(
                "%6.1fs  read %d  acked %d  failed %d  unknown %d  malformed %d  in flight %d",
                (now - startedNanos) / 1e9,
                read,
                acked.sum(),
                failed.sum(),
                unknown.sum(),
                malformed,
                read - acked.sum() - failed.sum() - unknown.sum());
        output.note(text);
    }

    private Result result() {
        return new Result(
                read,
                acked.sum(),
                duplicates.sum(),
                failed.sum(),
                unknown.sum(),
                malformed,
                (System.nanoTime() - startedNanos) / 1e9,
                ackMicros.getValueAtPercentile(50) / 1e3,
                ackMicros.getValueAtPercentile(99) / 1e3,
                ackMicros.getMaxValue() / 1e3);
    }

    /** What became of a replay. Times in the unit that their names say. */
    record Result(
            long read,
            long acked,
            long duplicates,
            long failed,
            long unknown,
            long malformed,
            double seconds,
            double ackP50Millis,
            double ackP99Millis,
            double ackMaxMillis) {

        Map<String, Object> json() {
            return Json.of(
                    "read", read,
                    "acked", acked,
                    "duplicates", duplicates,
                    "failed", failed,
                    "unknown", unknown,
                    "malformed", malformed,
                    "seconds", seconds,
                    "ackMs", Json.of("p50", ackP50Millis, "p99", ackP99Millis, "max", ackMaxMillis));
        }

        Output.Table table() {
            return new Output.Table(
                            "READ",
                            "ACKED",
                            "DUPLICATES",
                            "FAILED",
                            "UNKNOWN",
                            "MALFORMED",
                            "SECONDS",
                            "P50 ms",
                            "P99 ms",
                            "MAX ms")
                    .row(
                            read,
                            acked,
                            duplicates,
                            failed,
                            unknown,
                            malformed,
                            String.format(Locale.ROOT, "%.1f", seconds),
                            String.format(Locale.ROOT, "%.1f", ackP50Millis),
                            String.format(Locale.ROOT, "%.1f", ackP99Millis),
                            String.format(Locale.ROOT, "%.1f", ackMaxMillis));
        }
    }
}
