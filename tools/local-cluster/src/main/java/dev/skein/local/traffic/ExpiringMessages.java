package dev.skein.local.traffic;

import dev.skein.client.HistoryQuery;
import dev.skein.client.SkeinClient;
import dev.skein.local.history.History;
import dev.skein.local.history.Source;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Publishes messages with a time to live to a channel in every shard, and reads the newest of them back from every
 * region, so that expiry is observed all through a run. One timer thread sends; responses arrive on callback threads.
 */
public final class ExpiringMessages implements AutoCloseable {

    private static final long PERIOD_MILLIS = 100;
    private static final int READ_EVERY_TURNS = 5;
    private static final int READ_MESSAGES = 20;
    private static final List<Duration> TIMES_TO_LIVE =
            List.of(Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(25));

    private final Fleet fleet;
    private final History history;
    private final List<String> channels;
    private final Random random;
    private final List<Region> regions = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "expiring-messages");
        thread.setDaemon(true);
        return thread;
    });
    private int turn;

    /** A region's clients, and the read that it has in flight. */
    private static final class Region {
        final RecordingPublisher publisher;
        final SkeinClient reader;
        final int source;
        CompletableFuture<?> reading = CompletableFuture.completedFuture(null);

        Region(RecordingPublisher publisher, SkeinClient reader, int source) {
            this.publisher = publisher;
            this.reader = reader;
            this.source = source;
        }
    }

    public ExpiringMessages(Fleet fleet, List<String> regionNames, Homes homes, History history, Tally tally, long seed)
            throws IOException {
        this.fleet = fleet;
        this.history = history;
        this.channels = channels(homes);
        this.random = new Random(seed);
        channels.forEach(channel -> history.expiring(history.channel(channel)));
        for (String region : regionNames) {
            regions.add(new Region(
                    fleet.newPublisher("expiring", region, tally),
                    fleet.newResident(region),
                    history.addSource(new Source(Source.Kind.READER, region))));
        }
    }

    /** The channels that it publishes to. */
    public static List<String> channels(Homes homes) {
        return homes.everyShard("faults.expiring");
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a run without its messages fails as not checked
    public void start() {
        timer.scheduleAtFixedRate(this::turn, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void turn() {
        if (fleet.isQuiet()) {
            return;
        }
        turn++;
        pick(regions).publisher.offerExpiring(channels.get(turn % channels.size()), pick(TIMES_TO_LIVE));
        Region region = pick(regions);
        if (turn % READ_EVERY_TURNS == 0 && region.reading.isDone()) {
            region.reading = read(region, pick(channels));
        }
    }

    private CompletableFuture<Void> read(Region region, String channel) {
        int number = history.channel(channel);
        return region.reader
                .history(HistoryQuery.newestFirst(channel).withLimit(READ_MESSAGES))
                .thenAccept(page -> page.gaps()
                        .forEach(gap ->
                                history.marked(Sightings.of(region.source, number, gap, history, System.nanoTime()))));
    }

    private <T> T pick(List<T> from) {
        return from.get(random.nextInt(from.size()));
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
