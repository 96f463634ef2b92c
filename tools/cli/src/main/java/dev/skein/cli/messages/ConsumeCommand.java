package dev.skein.cli.messages;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.MessageFormat;
import dev.skein.cli.output.Output;
import dev.skein.cli.output.OutputException;
import dev.skein.cli.output.PipeWatch;
import dev.skein.cli.output.StandardOutput;
import dev.skein.client.ConsumeOptions;
import dev.skein.client.Delivery;
import dev.skein.client.PatternGap;
import dev.skein.client.SkeinClient;
import dev.skein.client.Worker;
import dev.skein.core.Checks;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Works in a consumer group by printing its messages. */
@Command(
        name = "consume",
        description = "Joins a consumer group and prints its messages, until interrupted. Acknowledges exactly those"
                + " that it has written, including any that a pipe's reader leaves unread. Exits with 1 if an"
                + " acknowledgement was not confirmed.")
public final class ConsumeCommand implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private MessageFormat format = new MessageFormat();

    @Parameters(index = "0", paramLabel = "GROUP", description = "The group.")
    private String group = "";

    @Option(names = "--count", paramLabel = "N", description = "Exit after this many messages.")
    private long count = Long.MAX_VALUE;

    @Option(names = "--name", paramLabel = "NAME", description = "This worker's name in `skein groups describe`.")
    private String name = "";

    private final CompletableFuture<Worker> joined = new CompletableFuture<>();
    private final AtomicLong printed = new AtomicLong();

    /** Printed messages whose acknowledgement is still open, plus one until the worker has ended. */
    private final AtomicLong open = new AtomicLong(1);

    private final AtomicLong confirmed = new AtomicLong();
    private final CompletableFuture<Void> allAnswered = new CompletableFuture<>();
    private volatile boolean finished;
    private volatile @Nullable OutputException outputFailure;

    @Override
    public Integer call() {
        Checks.check(count >= 1, "--count", count, "1 or more");
        Output output = cluster.output();
        format.prepare(output);
        Duration timeout = cluster.timeout();
        ConsumeOptions options = ConsumeOptions.concurrency(1)
                .withName(name)
                .withPrefetch(
                        (int) Math.min(count, ConsumeOptions.concurrency(1).prefetch()))
                .withCloseTimeout(timeout)
                .withGapListener(gap -> print(output, gap));
        try (Following following = new Following();
                SkeinClient client = cluster.connect()) {
            following.watch(client);
            Worker worker = client.consume(group, options, delivery -> print(output, delivery));
            joined.complete(worker);
            following.onInterrupt(worker::stop, timeout.plusSeconds(2));
            if (output.is(StandardOutput.Kind.PIPE)) {
                PipeWatch.start(this::readerLeft);
            }
            following.awaitStart(worker.started(), "joined", timeout);
            return awaitEnd(output, worker);
        }
    }

    private int awaitEnd(Output output, Worker worker) {
        CompletableFuture<Void> ended = worker.ended();
        ended.exceptionally(failure -> null).join();
        answered();
        // A write that is still blocked has no acknowledgement yet, and is not waited for.
        allAnswered.completeOnTimeout(null, 1, TimeUnit.SECONDS).join();
        long unconfirmed = printed.get() - confirmed.get();
        if (unconfirmed > 0) {
            output.note("skein: " + unconfirmed + " of " + printed + " printed messages may be delivered again,"
                    + " because their acknowledgement was not confirmed");
        }
        ended.join();
        OutputException failed = outputFailure;
        if (failed != null) {
            throw failed;
        }
        return unconfirmed == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private void print(Output output, Delivery delivery) {
        // Set before the last write, so that a reader that leaves right after it is not a failure.
        finished = printed.get() + 1 >= count;
        try {
            format.print(output, delivery);
        } catch (OutputException failed) {
            stop(failed);
            delivery.release();
            return;
        }
        printed.incrementAndGet();
        open.incrementAndGet();
        if (finished) {
            joined.join().stop();
        }
        delivery.acknowledge().whenComplete((done, failure) -> {
            confirmed.addAndGet(failure == null ? 1 : 0);
            answered();
        });
    }

    private void print(Output output, PatternGap gap) {
        try {
            format.print(output, gap);
        } catch (OutputException failed) {
            stop(failed);
            // The gap is rejected, so that another worker reports it.
            throw failed;
        }
    }

    private void answered() {
        if (open.decrementAndGet() == 0) {
            allAnswered.complete(null);
        }
    }

    private void readerLeft() {
        if (!finished) {
            stop(OutputException.closedPipe());
        }
    }

    private void stop(OutputException cause) {
        outputFailure = cause;
        joined.join().stop();
    }
}
