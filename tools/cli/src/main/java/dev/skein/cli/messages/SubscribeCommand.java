package dev.skein.cli.messages;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.MessageFormat;
import dev.skein.cli.output.Output;
import dev.skein.cli.output.OutputException;
import dev.skein.cli.output.PipeWatch;
import dev.skein.cli.output.StandardOutput;
import dev.skein.client.CaughtUp;
import dev.skein.client.Closed;
import dev.skein.client.Message;
import dev.skein.client.PatternSubscription;
import dev.skein.client.Position;
import dev.skein.client.ResumeToken;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.StartPoint;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Subscription;
import dev.skein.client.SubscriptionEvent;
import dev.skein.core.Checks;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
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

    @Option(
            names = "--pattern",
            description = "CHANNEL is a pattern: namespace:prefix* or namespace:*. It can start at --from-serial 1,"
                    + " --since or --resume.")
    private boolean pattern;

    /** How long an interrupted command may take to say where it was. */
    private static final Duration LAST_WORDS = Duration.ofSeconds(2);

    private final CompletableFuture<Subscription> subscribed = new CompletableFuture<>();
    private final CompletableFuture<Closed> closed = new CompletableFuture<>();
    private long printed;
    private volatile boolean finished;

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
        try (Following following = new Following();
                SkeinClient client = cluster.connect()) {
            following.watch(client);
            if (pattern) {
                followPattern(client, SubscribeOptions.from(point), output, following);
            } else {
                followChannel(client, SubscribeOptions.from(point), output, following);
            }
        }
        return 0;
    }

    private void followChannel(SkeinClient client, SubscribeOptions options, Output output, Following following) {
        if (channel.endsWith("*")) {
            output.note("following the one channel named " + channel + "; add --pattern to follow all that match");
        }
        Subscription subscription = client.subscribe(channel, options, event -> handle(output, event));
        subscribed.complete(subscription);
        following.onInterrupt(subscription::close, LAST_WORDS);
        if (output.is(StandardOutput.Kind.PIPE)) {
            PipeWatch.start(this::readerLeft);
        }
        following.awaitStart(subscription.started(), "subscribed", cluster.timeout());
        Optional<SkeinException> cause = closed.join().cause();
        finish(output, subscription.resumeToken(), cause);
    }

    private void followPattern(SkeinClient client, SubscribeOptions options, Output output, Following following) {
        PatternPrinter printer = new PatternPrinter(output, format, count, untilCaughtUp);
        PatternSubscription subscription = client.subscribePattern(channel, options, printer);
        printer.bind(subscription);
        following.onInterrupt(subscription::close, LAST_WORDS);
        if (output.is(StandardOutput.Kind.PIPE)) {
            PipeWatch.start(printer::readerLeft);
        }
        following.awaitStart(subscription.started(), "subscribed", cluster.timeout());
        Optional<SkeinException> cause = printer.awaitEnd();
        finish(output, subscription.resumeToken(), cause);
    }

    /** Not reached after a write error, because the token would skip what was not printed. */
    private static void finish(Output output, Optional<ResumeToken> token, Optional<SkeinException> cause) {
        token.ifPresent(text -> output.note("resume token: " + text));
        if (cause.isPresent()) {
            throw cause.get();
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
