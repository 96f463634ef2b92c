package dev.skein.cli;

import dev.skein.client.CaughtUp;
import dev.skein.client.Closed;
import dev.skein.client.ConnectionEvent;
import dev.skein.client.Gap;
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
import dev.skein.core.text.Durations;
import java.time.Instant;
import java.time.format.DateTimeParseException;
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
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints a channel's messages as they come. */
@Command(
        name = "subscribe",
        description =
                "Prints a channel's messages as they come, until interrupted. At the end the resume token is printed on standard error.")
final class SubscribeCommand implements Callable<Integer> {

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(
            index = "0",
            paramLabel = "CHANNEL",
            description = "namespace:name, or a name in the namespace default.")
    private String channel = "";

    @ArgGroup
    private @Nullable Start start;

    @Option(names = "--count", paramLabel = "N", description = "End after this many messages.")
    private long count = Long.MAX_VALUE;

    @Option(names = "--until-caught-up", description = "End when everything that was there has been printed.")
    private boolean untilCaughtUp;

    @Spec
    private CommandSpec spec;

    /** How long an interrupted command may take to say where it was. */
    private static final long LAST_WORDS_SECONDS = 2;

    private final CompletableFuture<Subscription> subscribed = new CompletableFuture<>();
    private final CompletableFuture<Closed> closed = new CompletableFuture<>();
    private final CountDownLatch told = new CountDownLatch(1);
    private long printed;
    private volatile String lastFailure = "no node has answered";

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
                description = "Start at this time: 2026-01-31T10:00:00Z, or 10m ago.")
        private @Nullable String since;

        @Option(names = "--resume", paramLabel = "TOKEN", description = "Go on after this resume token.")
        private @Nullable String token;

        StartPoint point() {
            if (serial != null) {
                return new StartPoint.AtSerial(serial);
            } else if (position != null) {
                return new StartPoint.After(position(position));
            } else if (last != null) {
                return new StartPoint.Last(last);
            } else if (since != null) {
                return new StartPoint.Since(time(since));
            } else if (token != null) {
                return new StartPoint.Resume(ResumeToken.parse(token));
            }
            return new StartPoint.Latest();
        }

        private static Position position(String text) {
            String[] parts = text.split(":", -1);
            try {
                if (parts.length == 2) {
                    return new Position(Long.parseUnsignedLong(parts[0]), Long.parseLong(parts[1]));
                }
            } catch (NumberFormatException bad) {
                // Refused below.
            }
            throw new IllegalArgumentException("--after: " + text + " (expected: EPOCH:SERIAL, two numbers)");
        }

        private static Instant time(String text) {
            try {
                return text.matches("[0-9]+(ms|s|m|h|d)")
                        ? Instant.now().minus(Durations.parse("--since", text))
                        : Instant.parse(text);
            } catch (DateTimeParseException bad) {
                throw new IllegalArgumentException(
                        "--since: " + text + " (expected: 2026-01-31T10:00:00Z, or 10m for ten minutes ago)", bad);
            }
        }
    }

    @Override
    public Integer call() {
        Output output = cluster.output();
        StartPoint point = start == null ? new StartPoint.Latest() : start.point();
        try (SkeinClient client = cluster.connect()) {
            client.onConnection(this::remember);
            Subscription subscription =
                    client.subscribe(channel, SubscribeOptions.from(point), event -> handle(output, event));
            subscribed.complete(subscription);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupted(subscription), "skein-interrupted"));
            follow(subscription);
        } finally {
            told.countDown();
        }
        return 0;
    }

    private void follow(Subscription subscription) {
        awaitStart(subscription);
        Optional<SkeinException> cause = closed.join().cause();
        subscription.resumeToken().ifPresent(token -> {
            spec.commandLine().getErr().println("resume token: " + token);
            spec.commandLine().getErr().flush();
        });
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

    private void handle(Output output, SubscriptionEvent event) {
        if (event instanceof Closed end) {
            if (output.json() && end.cause().isPresent()) {
                output.print(Json.event(event), "");
            }
            closed.complete(end);
            return;
        }
        if (output.json()) {
            output.print(Json.event(event), "");
        } else {
            printText(output, event);
        }
        boolean enough = event instanceof Message && ++printed >= count;
        if (enough || event instanceof CaughtUp && untilCaughtUp) {
            // From here on nothing more is handed out, so that the resume token is that of the last one printed.
            subscribed.join().close();
        }
    }

    private static void printText(Output output, SubscriptionEvent event) {
        if (event instanceof Message message) {
            output.line(
                    message.serial() + (message.ephemeral() ? "~ " : "  ") + message.time() + "  " + message.text());
        } else if (event instanceof Gap gap) {
            output.line("-- gap: serials " + gap.firstSerial() + " to " + gap.lastSerial() + " (" + gap.cause() + ")");
        } else if (event instanceof CaughtUp caughtUp) {
            output.line("-- caught up at serial " + caughtUp.position().serial());
        }
    }
}
