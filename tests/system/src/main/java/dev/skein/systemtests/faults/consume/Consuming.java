package dev.skein.systemtests.faults.consume;

import dev.skein.client.SkeinClient;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.client.groups.GroupStatus;
import dev.skein.client.groups.Webhook;
import dev.skein.local.check.ConsumersHold;
import dev.skein.local.check.ConsumersHold.Evidence;
import dev.skein.local.check.Verdict;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.process.Progress;
import dev.skein.local.traffic.Chat;
import dev.skein.local.traffic.Fleet;
import dev.skein.systemtests.faults.plan.FaultPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Publishes a chat into a namespace of its own, and reads it in three ways while faults last: by a group whose workers
 * are killed in turn, by a pattern subscription and by a webhook. Collects the evidence for {@link ConsumersHold}.
 */
public final class Consuming implements AutoCloseable {

    /** What every node's file needs. */
    public static final Map<String, Object> NODE_SETTINGS =
            Map.of("webhooks", Map.of("allow", List.of(WebhookEndpoint.ALLOWED)));

    static final String NAMESPACE = "consumed";
    static final String PATTERN = NAMESPACE + ":*";
    static final String GROUP = "workers";
    private static final String WEBHOOK = "webhook";
    private static final int SHARDS = 3;
    private static final long FEED_MILLIS = 50;
    private static final long KILL_MILLIS = 8_000;
    private static final long MOVE_MILLIS = 3_000;
    private static final long POLL_MILLIS = 1_000;
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final FaultPlan plan;
    private final Progress progress;
    private final SkeinClient operator;
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final WebhookEndpoint endpoint;
    private final WorkerProcesses workers;
    private final RoamingPattern pattern;
    private final ChatFeed feed;

    public Consuming(FaultPlan plan, LocalCluster cluster, Fleet fleet, SkeinClient operator, Progress progress)
            throws IOException {
        this.plan = plan;
        this.progress = progress;
        this.operator = operator;
        Chat chat = plan.input().isPresent() ? Chat.read(plan.input().get(), 0, progress) : Chat.generate(plan.seed());
        List<SkeinClient> clients = new ArrayList<>();
        for (String region : plan.regions()) {
            clients.add(fleet.newResident(region));
        }
        workers = new WorkerProcesses(cluster, plan.regions(), plan.data().resolve("workers"), plan.seed());
        pattern = new RoamingPattern(clients, problems::add);
        feed = new ChatFeed(clients.get(1), chat, plan.duration());
        endpoint = new WebhookEndpoint();
    }

    /** The namespace that the cluster needs. */
    public static NamespacePlan namespace(String homeRegion) {
        return new NamespacePlan(NAMESPACE, SHARDS, "REGION", homeRegion, Map.of());
    }

    /** Returns once all workers have joined, so that the first fault meets them. */
    public void start() throws IOException, InterruptedException {
        GroupSpec posting = GroupSpec.of(WEBHOOK, PATTERN)
                .withWebhook(Webhook.to(endpoint.url()))
                .withBackoff(Duration.ofMillis(100), Duration.ofSeconds(2));
        try {
            operator.groups()
                    .create(GroupSpec.of(GROUP, PATTERN), GroupStart.earliest())
                    .join();
            operator.groups().create(posting, GroupStart.earliest()).join();
        } catch (CompletionException refused) {
            throw new IOException("cannot create the groups: " + refused.getMessage(), refused);
        }
        workers.start();
        awaitWorkers();
        timer.scheduleWithFixedDelay(feed::tick, 0, FEED_MILLIS, TimeUnit.MILLISECONDS);
        timer.scheduleWithFixedDelay(pattern::move, 0, MOVE_MILLIS, TimeUnit.MILLISECONDS);
        timer.scheduleWithFixedDelay(this::killWorker, KILL_MILLIS, KILL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Publishes the rest of the chat, and waits for the readers as long as they make progress. */
    public List<Verdict> finish() throws IOException, InterruptedException {
        timer.shutdown();
        Map<String, Long> lastSerials;
        try {
            lastSerials = feed.finish(plan.patience());
        } catch (IllegalStateException failed) {
            problems.add("the chat to be consumed was not published: " + failed.getMessage());
            return List.of();
        }
        long messages = lastSerials.values().stream().mapToLong(last -> last).sum();
        awaitReaders(messages);
        workers.close();
        pattern.close();
        if (workers.killed() == 0) {
            problems.add("no worker was killed, because none had handled a message in time");
        }
        progress.say("  " + messages + " messages were to be consumed; " + workers.killed() + " workers were killed");
        return ConsumersHold.check(new Evidence(
                lastSerials,
                workers.events(WorkerMain.HANDLED),
                workers.events(WorkerMain.CONFIRMED),
                pattern.delivered(),
                endpoint.posted()));
    }

    /** What could not be done. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        workers.close();
        pattern.close();
        endpoint.close();
    }

    private void awaitWorkers() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (status(GROUP).map(GroupStatus::workerCount).orElse(0) < WorkerProcesses.WORKERS) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("the workers did not join within " + START_TIMEOUT.toSeconds() + " s");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private void awaitReaders(long messages) throws InterruptedException {
        long least = Long.MAX_VALUE;
        long deadline = System.nanoTime() + plan.patience().toNanos();
        for (long left = left(messages); left > 0; left = left(messages)) {
            if (left < least) {
                least = left;
                deadline = System.nanoTime() + plan.patience().toNanos();
                progress.say("  the groups and the pattern subscription have " + left + " messages left");
            } else if (System.nanoTime() - deadline > 0) {
                problems.add("the readers made no progress for "
                        + plan.patience().toSeconds() + " s, with " + left + " messages left");
                return;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private long left(long messages) {
        return Math.max(0, messages - pattern.delivered().size()) + lag(GROUP, messages) + lag(WEBHOOK, messages);
    }

    private long lag(String group, long unknown) {
        return status(group)
                .map(GroupStatus::lag)
                .map(lag -> lag.estimated() ? Math.max(1, lag.messages()) : lag.messages())
                .orElse(unknown);
    }

    private Optional<GroupStatus> status(String group) {
        try {
            return Optional.of(operator.groups().describe(group).join());
        } catch (CompletionException unavailable) {
            return Optional.empty();
        }
    }

    private void killWorker() {
        try {
            workers.killOne();
        } catch (IOException failed) {
            problems.add("cannot start a worker: " + failed.getMessage());
        }
    }
}
