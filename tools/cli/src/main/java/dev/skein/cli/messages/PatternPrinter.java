package dev.skein.cli.messages;

import dev.skein.cli.output.MessageFormat;
import dev.skein.cli.output.Output;
import dev.skein.cli.output.OutputException;
import dev.skein.client.Closed;
import dev.skein.client.Message;
import dev.skein.client.PatternGap;
import dev.skein.client.PatternListener;
import dev.skein.client.PatternSubscription;
import dev.skein.client.SkeinException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Prints the events of a pattern subscription, and closes it after the last one that was asked for. */
final class PatternPrinter implements PatternListener {
    private final Output output;
    private final MessageFormat format;
    private final boolean untilCaughtUp;
    private final CompletableFuture<PatternSubscription> subscription = new CompletableFuture<>();
    private final CompletableFuture<Optional<SkeinException>> closed = new CompletableFuture<>();
    private long remaining;
    private volatile boolean finished;

    PatternPrinter(Output output, MessageFormat format, long count, boolean untilCaughtUp) {
        this.output = output;
        this.format = format;
        this.remaining = count;
        this.untilCaughtUp = untilCaughtUp;
    }

    void bind(PatternSubscription running) {
        subscription.complete(running);
    }

    /** Waits for the end, and returns its cause. Throws if the output has failed. */
    Optional<SkeinException> awaitEnd() {
        return closed.join();
    }

    void readerLeft() {
        if (!finished) {
            closed.completeExceptionally(OutputException.closedPipe());
        }
    }

    @Override
    public void onMessage(Message message) {
        finished |= --remaining <= 0;
        print(() -> format.printWithChannel(output, message));
    }

    @Override
    public void onGap(PatternGap gap) {
        print(() -> format.print(output, gap));
    }

    @Override
    public void onCaughtUp() {
        finished |= untilCaughtUp;
        print(() -> format.printCaughtUp(output, subscription.join().pattern()));
    }

    @Override
    public void onClosed(Optional<SkeinException> cause) {
        if (cause.isPresent()) {
            print(() -> format.print(output, new Closed(subscription.join().pattern(), cause)));
        }
        closed.complete(cause);
    }

    private void print(Runnable write) {
        try {
            write.run();
        } catch (OutputException failed) {
            finished = true;
            closed.completeExceptionally(failed);
        }
        if (finished) {
            subscription.join().close();
        }
    }
}
