package dev.skein.local.traffic;

import dev.skein.client.SkeinClient;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.process.ClusterException;
import dev.skein.local.process.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits until nothing moves any more: publishes answered, subscribers at the end, replicas equally far. What does not come in time is said
 * and left to the checkers, which then find it missing.
 */
public final class Settling {

    private static final long POLL_MILLIS = 100;
    private static final int CHANNELS_ASKED_AT_ONCE = 200;

    /** Time for leaders to return to a repaired node, also by way of another one. */
    private static final Duration TRANSFERS_TIMEOUT = Duration.ofSeconds(30);

    /** Longer than a new leader waits before it transfers to a preferred voter. */
    private static final Duration STABLE_LEADERS = Duration.ofSeconds(4);

    private final LocalCluster cluster;
    private final Fleet fleet;
    private final SkeinClient operator;
    private final Duration patience;
    private final Progress progress;

    /** Asks what still moves; empty: nothing. */
    @FunctionalInterface
    private interface Question {
        Optional<String> ask() throws IOException;
    }

    public Settling(LocalCluster cluster, Fleet fleet, SkeinClient operator, Duration patience, Progress progress) {
        this.cluster = cluster;
        this.fleet = fleet;
        this.operator = operator;
        this.patience = patience;
        this.progress = progress;
    }

    /** Answers which replica was behind at every look until patience ended; presence and policies go on, so a single look may catch one on its way. */
    public Optional<String> settle(Tally tally, List<String> channels) throws IOException, InterruptedException {
        await(() -> tally.unanswered() == 0
                ? Optional.empty()
                : Optional.of(tally.unanswered() + " publishes have no response"));
        Map<String, Long> ends = ends(channels);
        await(() -> behind(ends));
        await(new TransferDue(), TRANSFERS_TIMEOUT);
        return await(this::replicaBehind);
    }

    /** While traffic goes on: waits until the present backlog is answered, and delivered on these channels. */
    public void drainBacklog(Tally tally, List<String> channels) throws IOException, InterruptedException {
        long published = tally.published.sum();
        await(() -> tally.published.sum() - tally.unanswered() >= published
                ? Optional.empty()
                : Optional.of(tally.unanswered() + " publishes have no response"));
        Map<String, Long> ends = ends(channels);
        await(() -> behind(ends));
    }

    private Map<String, Long> ends(List<String> channels) throws InterruptedException {
        Map<String, Long> ends = new LinkedHashMap<>();
        for (int from = 0; from < channels.size(); from += CHANNELS_ASKED_AT_ONCE) {
            List<String> some = channels.subList(from, Math.min(channels.size(), from + CHANNELS_ASKED_AT_ONCE));
            Map<String, CompletableFuture<Long>> asked = new LinkedHashMap<>();
            some.forEach(channel ->
                    asked.put(channel, operator.describeChannel(channel).thenApply(extent -> extent.lastSerial())));
            for (Map.Entry<String, CompletableFuture<Long>> answer : asked.entrySet()) {
                ends.put(answer.getKey(), end(answer.getKey(), answer.getValue()));
            }
        }
        return ends;
    }

    private long end(String channel, CompletableFuture<Long> answer) throws InterruptedException {
        try {
            return answer.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            progress.say("  the end of " + channel + " is not known: " + e.getMessage());
            return 0;
        }
    }

    private Optional<String> behind(Map<String, Long> ends) {
        List<String> behind = new ArrayList<>();
        for (FullSubscriber subscriber : fleet.subscribers()) {
            ends.forEach((channel, end) -> {
                if (subscriber.position(channel) < end) {
                    behind.add("the subscriber in " + subscriber.region() + " is at " + subscriber.position(channel)
                            + " of " + end + " in " + channel);
                }
            });
        }
        return behind.isEmpty()
                ? Optional.empty()
                : Optional.of(behind.size() + " subscriptions are not at the end: " + behind.get(0));
    }

    private Optional<String> replicaBehind() throws IOException {
        try {
            return new Leaders(cluster.status(true)).behind();
        } catch (ClusterException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** The final checks read the status once, and a shard has no leader during a transfer. */
    private final class TransferDue implements Question {
        private List<Long> terms = List.of();
        private long changedNanos = System.nanoTime();

        @Override
        public Optional<String> ask() throws IOException {
            Leaders leaders;
            try {
                leaders = new Leaders(cluster.status(true));
            } catch (ClusterException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
            if (!leaders.terms().equals(terms)) {
                terms = leaders.terms();
                changedNanos = System.nanoTime();
            }
            boolean stable = leaders.allAtHome() && System.nanoTime() - changedNanos > STABLE_LEADERS.toNanos();
            return stable ? Optional.empty() : Optional.of("some leaders have not settled in their home region");
        }
    }

    private Optional<String> await(Question question) throws IOException, InterruptedException {
        return await(question, patience);
    }

    private Optional<String> await(Question question, Duration timeout) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        Optional<String> moving = question.ask();
        while (moving.isPresent() && System.nanoTime() < deadline) {
            Thread.sleep(POLL_MILLIS);
            moving = question.ask();
        }
        moving.ifPresent(what -> progress.say("  after " + timeout.toSeconds() + " s " + what));
        return moving;
    }
}
