package dev.skein.cli.messages;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.MessageFormat;
import dev.skein.cli.output.Output;
import dev.skein.cli.output.OutputException;
import dev.skein.cli.output.PipeWatch;
import dev.skein.cli.output.StandardOutput;
import dev.skein.client.CaughtUp;
import dev.skein.client.Closed;
import dev.skein.client.ConnectionEvent;
import dev.skein.client.Message;
import dev.skein.client.Position;
import dev.skein.client.Reason;
import dev.skein.client.ResumeToken;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.StartPoint;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Subscription;
import dev.skein.client.SubscriptionEvent;
import dev.skein.core.Checks;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints a channel's messages as they come. */
@Command(
        name = "subscribe",
        description = "Prints a channel's messages as they arrive, until interrupted. Then prints a resume token on"
                + " standard error.")
public final class SubscribeCommand implements Callable<Integer> {

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private MessageFormat format = new MessageFormat();

    @Parameters(
            index = "0",
            paramLabel = "CHANNEL",
            description = "namespace:name, or a name in the namespace default.")
    private String channel = "";

    @ArgGroup
    private @Nullable Start start;

    @Option(names = "--count", paramLabel = "N", description = "Exit after this many messages.")
    private long count = Long.MAX_VALUE;

    @Option(names = "--until-caught-up", description = "Exit after the stored messages.")
    private boolean untilCaughtUp;

    /** How long an interrupted command may take to say where it was. */
    private static final long LAST_WORDS_SECONDS = 2;

    private final CompletableFuture<Subscription> subscribed = new CompletableFuture<>();
    private final CompletableFuture<Closed> closed = new CompletableFuture<>();
    private final CountDownLatch told = new CountDownLatch(1);
    private long printed;
    private volatile boolean finished;
    private volatile String lastFailure = "no node has responded";

    /** Where to start; latest when none is given. */
    static final class Start {

        @Option(names = "--from-serial", paramLabel = "N", description = "Start at this serial; 1 is the beginning.")
        private @Nullable Long serial;

        @Option(names = "--after", paramLabel = "EPOCH:SERIAL", description = "Start after this position.")
        private @Nullable String position;

        @Option(names = "--last", paramLabel = "N", description = "Start with the last N messages.")
        private @Nullable Integer last;

        @Option(
                names = "--since",
                paramLabel = "TIME",
                description = "Start at this time: '10m ago', yesterday or 2026-01-31T10:00:00Z.")
        private @Nullable String since;

        @Option(names = "--resume", paramLabel = "TOKEN", description = "Continue after this resume token.")
        private @Nullable String token;

        StartPoint point() {
            if (serial != null) {
                return new StartPoint.AtSerial(serial);
            } else if (position != null) {
                return new StartPoint.After(position(position));
            } else if (last != null) {
                return new StartPoint.Last(last);
            } else if (since != null) {
                return new StartPoint.Since(Times.parse("--since", since, Clock.systemDefaultZone()));
            } else if (token != null) {
                return new StartPoint.Resume(ResumeToken.parse(token.strip()));
            }
            return new StartPoint.Latest();
        }

        private static Position position(String text) {
            String[] parts = text.strip().split(":", -1);
            try {
                if (parts.length == 2) {
                    return new Position(Long.parseUnsignedLong(parts[0]), Long.parseLong(parts[1]));
                }
            } catch (NumberFormatException bad) {
                // Refused below.
            }
            throw new IllegalArgumentException("--after: " + text + " (expected: EPOCH:SERIAL, two numbers)");
        }
    }

    @Override
    public Integer call() {
        Checks.check(count >= 1, "--count", count, "1 or more");
        Output output = cluster.output();
        format.prepare(output);
        StartPoint point = start == null ? new StartPoint.Latest() : start.point();
        try (SkeinClient client = cluster.connect()) {
            client.onConnection(this::remember);
            Subscription subscription =
                    client.subscribe(channel, SubscribeOptions.from(point), event -> handle(output, event));
            subscribed.complete(subscription);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupted(subscription), "skein-interrupted"));
            if (output.is(StandardOutput.Kind.PIPE)) {
                PipeWatch.start(this::readerLeft);
            }
            follow(output, subscription);
        } finally {
            told.countDown();
        }
        return 0;
    }

    private void follow(Output output, Subscription subscription) {
        awaitStart(subscription);
        Optional<SkeinException> cause = closed.join().cause();
        // Not reached after a write error, because the token would skip what was not printed.
        subscription.resumeToken().ifPresent(token -> output.note("resume token: " + token));
        if (cause.isPresent()) {
            throw cause.get();
        }
    }

    private void remember(ConnectionEvent event) {
        if (event instanceof ConnectionEvent.Disconnected gone) {
            lastFailure = gone.endpoint() + ": " + gone.cause().getMessage();
        }
    }

    private void awaitStart(Subscription subscription) {
        try {
            subscription
                    .started()
                    .orTimeout(cluster.timeout().toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof TimeoutException) {
                throw new SkeinException(
                        Reason.DEADLINE,
                        "not subscribed within " + cluster.timeout().toMillis() + " ms; " + lastFailure,
                        false);
            }
            // Its end says why.
        }
    }

    /** The process goes when this returns. */
    private void interrupted(Subscription subscription) {
        subscription.close();
        try {
            told.await(LAST_WORDS_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException again) {
            Thread.currentThread().interrupt();
        }
    }

    private void readerLeft() {
        if (!finished) {
            closed.completeExceptionally(OutputException.closedPipe());
        }
    }

    private void handle(Output output, SubscriptionEvent event) {
        try {
            print(output, event);
        } catch (OutputException failed) {
            closed.completeExceptionally(failed);
            subscribed.join().close();
        }
    }

    private void print(Output output, SubscriptionEvent event) {
        if (event instanceof Closed end) {
            if (end.cause().isPresent()) {
                format.print(output, event);
            }
            closed.complete(end);
            return;
        }
        // Set before the last write, so that a reader that leaves right after it is not a failure.
        finished |= event instanceof Message && ++printed >= count || event instanceof CaughtUp && untilCaughtUp;
        format.print(output, event);
        if (finished) {
            // From here on nothing more is handed out, so that the resume token is that of the last one printed.
            subscribed.join().close();
        }
    }
}
