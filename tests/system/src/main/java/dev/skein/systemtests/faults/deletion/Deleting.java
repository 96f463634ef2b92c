package dev.skein.systemtests.faults.deletion;

import static dev.skein.client.BlockingClient.await;

import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.erasure.ErasureReport;
import dev.skein.local.check.DeletionsHold;
import dev.skein.local.check.DeletionsHold.Evidence;
import dev.skein.local.check.DeletionsHold.Search;
import dev.skein.local.check.Verdict;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.process.Progress;
import dev.skein.local.traffic.Fleet;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes messages in every region while faults last, in a namespace of its own. It collects the evidence for
 * {@link DeletionsHold}: what subscribers and readers get, and what the nodes' files hold after an erasure.
 */
public final class Deleting implements AutoCloseable {

    static final String NAMESPACE = "moderated";
    private static final Logger LOG = LoggerFactory.getLogger(Deleting.class);
    private static final int SHARDS = 2;
    private static final long PAUSE_MILLIS = 200;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final LocalCluster cluster;
    private final SkeinClient operator;
    private final Map<String, SkeinClient> clients = new LinkedHashMap<>();
    private final List<Moderator> moderators = new ArrayList<>();
    private final List<Follower> followers = new ArrayList<>();
    private final Evidence evidence = new Evidence(threadSafe(), threadSafe(), threadSafe(), threadSafe());
    private final List<String> problems = threadSafe();
    private final ScheduledExecutorService threads;

    /** @param regions those that get a moderator; none: the run has no deletions, and nothing here does anything */
    public Deleting(LocalCluster cluster, Fleet fleet, SkeinClient operator, List<String> regions, long seed)
            throws IOException {
        this.cluster = cluster;
        this.operator = operator;
        this.threads = Executors.newScheduledThreadPool(regions.size(), work -> {
            Thread thread = new Thread(work, "moderator");
            thread.setDaemon(true);
            return thread;
        });
        for (String region : regions) {
            clients.put(region, fleet.newResident(region));
        }
        List<SkeinClient> all = List.copyOf(clients.values());
        Payloads payloads = new Payloads();
        for (int i = 0; i < all.size(); i++) {
            moderators.add(new Moderator(
                    regions.get(i),
                    all.get(i),
                    all.get((i + 1) % all.size()),
                    evidence,
                    payloads,
                    new Random(seed + i)));
        }
    }

    /** The namespace that the cluster needs. */
    public static NamespacePlan namespace(String homeRegion) {
        return new NamespacePlan(
                NAMESPACE, SHARDS, "REGION", homeRegion, Map.of("retention", Map.of("latestPerKey", true)));
    }

    public void start() {
        follow("a subscriber in ");
        moderators.forEach(moderator ->
                threads.scheduleWithFixedDelay(() -> turn(moderator), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS));
    }

    /** Waits for the erasure of all that is deleted by now, then searches every node's files. All nodes must run. */
    public void eraseAndSearch(Progress progress) {
        if (moderators.isEmpty()) {
            return;
        }
        long asked = System.nanoTime();
        try {
            ErasureReport report = await(operator.erasure().awaitNamespace(NAMESPACE, TIMEOUT));
            if (!report.erased()) {
                problems.add("not erased within " + TIMEOUT.toSeconds() + " s: " + report.pending());
                return;
            }
            progress.say(String.format(Locale.ROOT, "  erased after %.1f s", (System.nanoTime() - asked) / 1e9));
            for (String node : cluster.state().plan().nodes()) {
                evidence.searches().add(new Search(node, asked, Payloads.search(cluster.data(node))));
            }
        } catch (IOException | SkeinException failed) {
            problems.add("the search for erased payloads failed: " + failed.getMessage());
        }
    }

    /** Stops deleting, reads every channel again in every region, and searches the files once more. */
    public List<Verdict> finish(Duration patience, Progress progress) throws InterruptedException {
        if (moderators.isEmpty()) {
            return List.of();
        }
        threads.shutdown();
        if (!threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            problems.add("a moderator did not end");
        }
        eraseAndSearch(progress);
        follow("a late subscriber in ");
        Map<String, Long> lastSerials = new HashMap<>();
        List.copyOf(evidence.stored())
                .forEach(message -> lastSerials.merge(message.channel(), message.serial(), Math::max));
        long deadline = System.nanoTime() + patience.toNanos();
        for (Follower follower : followers) {
            evidence.readings().add(follower.finish(lastSerials, deadline));
        }
        return DeletionsHold.check(evidence);
    }

    /** What could not be done. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private void follow(String name) {
        clients.forEach((region, client) -> moderators.stream()
                .flatMap(moderator -> moderator.channels().stream())
                .forEach(channel -> followers.add(new Follower(name + region, client, channel))));
    }

    private void turn(Moderator moderator) {
        try {
            moderator.turn();
        } catch (SkeinException failed) {
            LOG.debug("a moderator's call failed", failed);
        } catch (RuntimeException defect) {
            problems.add("a moderator stopped: " + defect);
            throw defect;
        }
    }

    private static <T> List<T> threadSafe() {
        return Collections.synchronizedList(new ArrayList<>());
    }
}
