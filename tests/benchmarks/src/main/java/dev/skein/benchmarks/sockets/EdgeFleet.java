package dev.skein.benchmarks.sockets;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * Clients with a WebSocket each that come back when they lose it, as the JavaScript SDK does: after half a second to a second, later with each
 * attempt in vain, at another address, evenly spread, from where they were. They count what they miss and what they see twice. Used by one thread.
 */
public final class EdgeFleet implements AutoCloseable {

    private static final long DELAY_MILLIS_MIN = 500;
    private static final long DELAY_MILLIS_MAX = 20_000;
    private static final int STEPS_MAX = 16;
    private static final long START_SECONDS = 120;
    private static final int OPENING_MAX = 100;

    private final EdgeDialer dialer = new EdgeDialer();
    private final Addresses addresses;
    private final List<Client> clients = new ArrayList<>();
    private final LongAdder delivered = new LongAdder();
    private final LongAdder gaps = new LongAdder();
    private final LongAdder duplicates = new LongAdder();
    private final AtomicInteger subscribed = new AtomicInteger();
    private final Semaphore opening = new Semaphore(OPENING_MAX);
    private volatile boolean closed;

    /** While all are being opened, a retry goes to the first address too. Elsewhere it would miss the outage. */
    private volatile boolean pinned;

    /** Where clients connect. Called by any thread. */
    public interface Addresses {
        /** @param attempt 0 for the client's first connection */
        String of(int client, int attempt);
    }

    /** A fleet without clients; see {@link #resize}. */
    public EdgeFleet(Addresses addresses) {
        this.addresses = addresses;
    }

    /**
     * Opens all at the first address.
     *
     * @param addresses at least two; the others are for later
     */
    EdgeFleet(List<String> addresses, List<String> channels) throws IOException {
        this((client, attempt) ->
                addresses.get(attempt == 0 ? 0 : 1 + (client + attempt - 1) % (addresses.size() - 1)));
        pinned = true;
        try {
            for (String channel : channels) {
                if (!opening.tryAcquire(START_SECONDS, TimeUnit.SECONDS)) {
                    break;
                }
                Client client = new Client(channel, clients.size());
                clients.add(client);
                client.dial();
            }
            opening.tryAcquire(OPENING_MAX, START_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            close();
            throw new IOException("interrupted while opening WebSockets", e);
        }
        pinned = false;
        if (subscribed.get() < channels.size()) {
            close();
            throw new IOException(channels.size() - subscribed.get() + " WebSockets did not start");
        }
    }

    /** Adds clients, which take the channels in turn, or lets the newest ones leave. Does not wait for them. */
    public void resize(int size, List<String> channels) {
        while (clients.size() < size) {
            Client client = new Client(channels.get(clients.size() % channels.size()), clients.size());
            clients.add(client);
            dialer.later(client::dial, 0);
        }
        while (clients.size() > size) {
            dialer.later(clients.remove(clients.size() - 1)::leave, 0);
        }
    }

    /** Clients that have subscribed, now or earlier. */
    public long started() {
        return clients.stream().filter(client -> client.begun).count();
    }

    /** Messages that the clients have yet to receive, given the last offset of each channel. */
    public long missing(Map<String, Long> ends) {
        return clients.stream()
                .mapToLong(client -> ends.get(client.channel) - client.last)
                .sum();
    }

    /** What has become of them until now. */
    public FleetReport report() {
        long[] resumed = clients.stream()
                .mapToLong(client -> client.resumedNanos)
                .filter(nanos -> nanos != 0)
                .sorted()
                .toArray();
        return new FleetReport(
                clients.size(),
                resumed.length,
                new FleetReport.Resumed(percentile(resumed, 50), percentile(resumed, 99)),
                delivered.sum(),
                gaps.sum(),
                duplicates.sum());
    }

    private static long percentile(long[] sorted, int percent) {
        return sorted.length == 0 ? 0 : sorted[(sorted.length * percent - 1) / 100];
    }

    @Override
    public void close() {
        closed = true;
        dialer.close();
    }

    /** All but the reader's fields belong to the dialer's thread, after the first dialling. */
    private final class Client implements EdgeSocket.Listener {

        private final String channel;
        private final EdgeSocket.Position position = new EdgeSocket.Position();
        private final int number;
        private volatile boolean begun;
        private volatile long last;
        private int step;

        private int attempt;
        private boolean left;
        private EdgeSocket socket;
        private volatile long resumedNanos;

        Client(String channel, int number) {
            this.channel = channel;
            this.number = number;
        }

        void dial() {
            if (!left) {
                attempt = pinned ? 0 : attempt;
                socket = new EdgeSocket(channel, position, this);
                dialer.dial(addresses.of(number, attempt++), socket);
            }
        }

        void leave() {
            left = true;
            if (socket != null) {
                socket.leave();
            }
        }

        @Override
        public void subscribed(boolean recovered) {
            step = 0;
            if (begun) {
                if (recovered) {
                    resumedNanos = System.nanoTime();
                } else {
                    gaps.increment();
                }
                return;
            }
            last = position.offset();
            begun = true;
            subscribed.incrementAndGet();
            opening.release();
        }

        @Override
        public void received(ByteBuffer payload, long offset) {
            delivered.increment();
            if (offset <= last) {
                duplicates.increment();
            } else if (offset > last + 1) {
                gaps.increment();
            }
            last = Math.max(last, offset);
        }

        @Override
        public void ended(String why) {
            if (closed || left) {
                return;
            }
            long spread = Math.min(DELAY_MILLIS_MAX, DELAY_MILLIS_MIN << Math.min(step++, STEPS_MAX));
            long delay = DELAY_MILLIS_MIN + ThreadLocalRandom.current().nextLong(spread);
            dialer.later(this::dial, Math.min(DELAY_MILLIS_MAX, delay));
        }
    }
}
