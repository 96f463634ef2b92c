package dev.skein.benchmarks.sockets;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * Clients with a WebSocket each that come back when they lose it, as the JavaScript SDK does: after half a second to a second, later with each
 * attempt in vain, at another address, evenly spread, from where they were. They count what they miss and what they see twice. Used by one thread.
 */
final class EdgeFleet implements AutoCloseable {

    private static final long DELAY_MILLIS_MIN = 500;
    private static final long DELAY_MILLIS_MAX = 20_000;
    private static final int STEPS_MAX = 16;
    private static final long START_SECONDS = 120;
    private static final int OPENING_MAX = 100;

    private final EdgeDialer dialer = new EdgeDialer();
    private final List<String> addresses;
    private final List<Client> clients = new ArrayList<>();
    private final LongAdder delivered = new LongAdder();
    private final LongAdder gaps = new LongAdder();
    private final LongAdder duplicates = new LongAdder();
    private final AtomicInteger subscribed = new AtomicInteger();
    private final Semaphore opening = new Semaphore(OPENING_MAX);
    private volatile boolean closed;

    /**
     * Opens all at the first address.
     *
     * @param addresses at least two; the others are for later
     */
    EdgeFleet(List<String> addresses, List<String> channels) throws IOException {
        this.addresses = addresses;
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
        if (subscribed.get() < channels.size()) {
            close();
            throw new IOException(channels.size() - subscribed.get() + " WebSockets did not start");
        }
    }

    /** What has become of them until now. */
    FleetReport report() {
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
        private boolean begun;
        private long last;
        private int step;

        /** Which of the other addresses is next. */
        private int turn;

        private String address = addresses.get(0);
        private volatile long resumedNanos;

        Client(String channel, int turn) {
            this.channel = channel;
            this.turn = turn;
        }

        void dial() {
            dialer.dial(address, new EdgeSocket(channel, position, this));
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
            begun = true;
            last = position.offset();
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
            if (closed) {
                return;
            }
            address = addresses.get(1 + turn++ % (addresses.size() - 1));
            long spread = Math.min(DELAY_MILLIS_MAX, DELAY_MILLIS_MIN << Math.min(step++, STEPS_MAX));
            long delay = DELAY_MILLIS_MIN + ThreadLocalRandom.current().nextLong(spread);
            dialer.later(this::dial, Math.min(DELAY_MILLIS_MAX, delay));
        }
    }
}
