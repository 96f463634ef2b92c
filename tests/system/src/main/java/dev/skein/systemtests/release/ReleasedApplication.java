package dev.skein.systemtests.release;

import dev.skein.client.SkeinClient;
import dev.skein.local.history.Client;
import dev.skein.local.traffic.FullSubscriber;
import dev.skein.local.traffic.Homes;
import dev.skein.local.traffic.RecordingPublisher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The {@link ReleasedClient} inside its class loader. This class, the publisher and the subscriber link against the
 * released library there, so they can use only its API.
 */
public final class ReleasedApplication implements ReleasedClient {

    private static final long PERIOD_MILLIS = 100;

    private final Homes homes;
    private final RecordingPublisher publisher;
    private final FullSubscriber subscriber;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "released-client");
        thread.setDaemon(true);
        return thread;
    });

    public ReleasedApplication(Setup setup) {
        // A place of its own in the history: recovery times are judged for this client alone.
        String place = setup.region() + " (released client)";
        this.homes = new Homes(setup.regions(), setup.shards());
        this.publisher =
                new RecordingPublisher(connect(setup), new Client("probe", place), setup.history(), setup.tally());
        this.subscriber = new FullSubscriber(connect(setup), place, homes, setup.history(), setup.tally(), id -> {});
    }

    private static SkeinClient connect(Setup setup) {
        return SkeinClient.builder()
                .endpoints(setup.endpoints())
                .region(setup.region())
                .agent("released client")
                .httpConnectProxy(setup.proxy())
                .publishTimeout(Duration.ofSeconds(90))
                .build();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the recovery checker reports a publisher that has stopped
    public void start(List<String> channels) {
        subscriber.follow(channels);
        List<String> probes = homes.probeChannels();
        timer.scheduleAtFixedRate(
                () -> probes.forEach(channel -> publisher.offer(channel, "released", "probe")),
                0,
                PERIOD_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    @Override
    public void stopPublishing() {
        timer.shutdownNow();
    }

    @Override
    public long position(String channel) {
        return subscriber.position(channel);
    }

    @Override
    public String library() {
        return SkeinClient.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath();
    }

    @Override
    public void close() {
        stopPublishing();
        publisher.close();
        subscriber.close();
    }
}
