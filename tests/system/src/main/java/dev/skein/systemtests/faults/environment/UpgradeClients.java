package dev.skein.systemtests.faults.environment;

import dev.skein.local.history.History;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.process.Progress;
import dev.skein.local.traffic.FullSubscriber;
import dev.skein.local.traffic.Tally;
import dev.skein.systemtests.faults.plan.FaultPlan;
import dev.skein.systemtests.release.ReleasedClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The released clients of a run: one in the first region during an upgrade, otherwise none. */
public final class UpgradeClients implements AutoCloseable {

    private static final long POLL_MILLIS = 100;

    private final List<ReleasedClient> clients = new ArrayList<>();

    public UpgradeClients(FaultPlan plan, LocalCluster cluster, History history, Tally tally, Progress progress)
            throws IOException {
        if (plan.releasedClient().isPresent()) {
            String region = plan.regions().get(0);
            ReleasedClient.Setup setup = new ReleasedClient.Setup(
                    plan.regions(),
                    plan.shards(),
                    region,
                    cluster.endpoints(),
                    cluster.clientProxy(region),
                    history,
                    tally);
            ReleasedClient client = ReleasedClient.open(plan.releasedClient().get(), setup);
            clients.add(client);
            progress.say("a released client in " + region + ", from " + client.library());
        }
    }

    public void start(List<String> channels) {
        clients.forEach(client -> client.start(channels));
    }

    public void stopPublishing() {
        clients.forEach(ReleasedClient::stopPublishing);
    }

    /** Waits until they have received as much as another subscriber. The checkers report what is still missing. */
    public void catchUpWith(FullSubscriber other, List<String> channels, Duration patience)
            throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        for (ReleasedClient client : clients) {
            for (String channel : channels) {
                while (client.position(channel) < other.position(channel)) {
                    if (!Pause.upTo(POLL_MILLIS, deadline)) {
                        return;
                    }
                }
            }
        }
    }

    @Override
    public void close() {
        clients.forEach(ReleasedClient::close);
    }
}
