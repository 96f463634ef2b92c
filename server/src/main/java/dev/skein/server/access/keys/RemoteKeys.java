package dev.skein.server.access.keys;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import dev.skein.core.TimeSource;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Keys from a JWKS URL. They are fetched on a thread of their own: periodically, after a failure, and when a token
 * names an unknown key. Verification only reads the cached set, because it runs on event loops.
 *
 * <p>An unknown key id is refused for good only after a fetch that began later than its first appearance. Until then
 * the client is told to retry. A flood of made-up ids therefore uses up the rate limit, but cannot make a newly
 * published key look invalid.
 */
public final class RemoteKeys implements KeyProvider {

    /** The rate limit: the shortest time between the starts of two fetches that are not periodic. */
    static final long FETCH_INTERVAL_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

    private static final int UNKNOWN_IDS_MAX = 256;
    private static final int ID_CHARS_MAX = 256;

    private final JwksFetcher fetcher;
    private final long refreshNanos;
    private final TimeSource time;
    private final CurrentKeys keys;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(new ThreadFactoryBuilder()
            .setDaemon(true)
            .setNameFormat("skein-jwks")
            .build());

    /** For each unknown id, how many fetches had begun when it first appeared. The oldest entry is dropped. */
    private final Map<String, Long> unknownIds = new LinkedHashMap<>();

    private long fetchesBegun;
    private long lastGoodFetch;
    private long begunNanos;
    private long loadedNanos;
    private long failures;
    private boolean fetching;
    private boolean wanted;

    RemoteKeys(JwksFetcher fetcher, Duration refresh, TimeSource time, Runnable onChange) {
        this.fetcher = fetcher;
        this.refreshNanos = refresh.toNanos();
        this.time = time;
        this.keys = new CurrentKeys(fetcher.source(), KeySet.EMPTY, onChange);
        this.loadedNanos = time.nanoTime();
    }

    @Override
    public KeySet current() {
        return keys.get();
    }

    @Override
    public void load() throws AccessFileException {
        keys.set(KeySet.parse(fetcher.source(), fetcher.fetch(), true));
    }

    @Override
    public synchronized void tick() {
        long waited = time.nanoTime() - begunNanos;
        boolean due = fetchesBegun == 0 || waited >= refreshNanos || (wanted && waited >= FETCH_INTERVAL_NANOS_MIN);
        if (due && !fetching && !thread.isShutdown()) {
            fetching = true;
            wanted = false;
            begunNanos = time.nanoTime();
            fetchesBegun++;
            thread.execute(this::fetch);
        }
    }

    @Override
    public synchronized boolean reportUnknownKey(String id) {
        if (thread.isShutdown()) {
            return false;
        }
        String remembered = id.substring(0, Math.min(id.length(), ID_CHARS_MAX));
        long firstSeen = unknownIds.computeIfAbsent(remembered, _ -> fetchesBegun);
        if (unknownIds.size() > UNKNOWN_IDS_MAX) {
            unknownIds.remove(unknownIds.keySet().iterator().next());
        }
        wanted = true;
        tick();
        return lastGoodFetch <= firstSeen;
    }

    /** Seconds since the last successful fetch, or since the start. */
    public synchronized long ageSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(time.nanoTime() - loadedNanos);
    }

    /** Failed fetches since the last successful one. */
    public synchronized long failures() {
        return failures;
    }

    public synchronized boolean hasFetched() {
        return lastGoodFetch > 0;
    }

    synchronized boolean isFetching() {
        return fetching;
    }

    @Override
    public synchronized void close() {
        thread.shutdownNow();
    }

    private void fetch() {
        boolean loaded = false;
        try {
            loaded = keys.refresh(this);
        } finally {
            finish(loaded);
        }
    }

    private synchronized void finish(boolean loaded) {
        fetching = false;
        if (loaded) {
            lastGoodFetch = fetchesBegun;
            failures = 0;
            loadedNanos = time.nanoTime();
        } else {
            failures++;
            wanted = true;
        }
    }
}
