package dev.skein.local.traffic;

import dev.skein.client.ChannelPresence;
import dev.skein.client.Member;
import dev.skein.client.Payload;
import dev.skein.client.SkeinClient;
import dev.skein.local.check.MembersKnown;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Clients of every region that enter a channel, change what others see of them, and leave, all the time; one timer thread leads them. In the end each
 * makes up its mind, and every region is asked who is there.
 */
public final class Members implements AutoCloseable {

    static final String CHANNEL = "default:drill.members/0";

    private static final int OF_A_REGION = 2;
    private static final long PERIOD_MILLIS = 700;
    private static final long REQUEST_SECONDS = 10;
    private static final long POLL_MILLIS = 200;

    private final Fleet fleet;
    private final Random random;
    private final List<Attendant> attendants = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "members");
        thread.setDaemon(true);
        return thread;
    });

    /** A client and what it wanted last. */
    private static final class Attendant {
        private final String name;
        private final ChannelPresence channel;
        private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
        private int changes;

        Attendant(String name, ChannelPresence channel) {
            this.name = name;
            this.channel = channel;
        }

        /** Shows itself, each time with something new. */
        String enter() {
            String shown = name + " " + ++changes;
            last = channel.enter(Payload.of(shown));
            return shown;
        }

        void leave() {
            last = channel.leave();
        }
    }

    public Members(Fleet fleet, List<String> regions, long seed) throws IOException {
        this.fleet = fleet;
        this.random = new Random(seed);
        for (String region : regions) {
            for (int i = 0; i < OF_A_REGION; i++) {
                SkeinClient client = fleet.newResident(region);
                attendants.add(new Attendant(region + "-" + i, client.presence(CHANNEL)));
            }
        }
    }

    public void start() {
        timer.scheduleAtFixedRate(this::turn, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void turn() {
        for (Attendant attendant : attendants) {
            if (!attendant.last.isDone()) {
                continue;
            }
            if (random.nextInt(3) == 0) {
                attendant.leave();
            } else {
                attendant.enter();
            }
        }
    }

    /**
     * Has half of them stay and half of them go, and asks every region until it knows that.
     *
     * @param patience for all of it
     */
    public MembersKnown.Roll settle(List<String> regions, Duration patience) throws IOException, InterruptedException {
        close();
        long deadline = System.nanoTime() + patience.toNanos();
        Set<String> there = new TreeSet<>();
        for (int i = 0; i < attendants.size(); i++) {
            Attendant attendant = attendants.get(i);
            String shown = "";
            do {
                if (i % 2 == 0) {
                    shown = attendant.enter();
                } else {
                    attendant.leave();
                }
            } while (!isDone(attendant.last) && System.nanoTime() < deadline);
            if (!shown.isEmpty()) {
                there.add(shown);
            }
        }
        Map<String, Set<String>> known = new LinkedHashMap<>();
        for (String region : regions) {
            try (SkeinClient reader = fleet.reader(region)) {
                known.put(region, known(reader.presence(CHANNEL), there, deadline));
            }
        }
        return new MembersKnown.Roll(there, known);
    }

    private static boolean isDone(CompletableFuture<Void> request) throws InterruptedException {
        try {
            request.get(REQUEST_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException | TimeoutException notNow) {
            return false;
        }
    }

    /** What is known when it is right, or when the time is over. */
    private static Set<String> known(ChannelPresence channel, Set<String> there, long deadline)
            throws InterruptedException {
        Set<String> known = Set.of();
        do {
            try {
                known = channel.members().get(REQUEST_SECONDS, TimeUnit.SECONDS).stream()
                        .map(Member::data)
                        .map(Payload::utf8)
                        .collect(Collectors.toCollection(TreeSet::new));
            } catch (ExecutionException | TimeoutException notNow) {
                // Asked again.
            }
            if (!known.equals(there)) {
                Thread.sleep(POLL_MILLIS);
            }
        } while (!known.equals(there) && System.nanoTime() < deadline);
        return known;
    }

    /** Nobody does anything more of itself; who is in the channel stays. */
    @Override
    public void close() throws InterruptedException {
        timer.shutdownNow();
        timer.awaitTermination(REQUEST_SECONDS, TimeUnit.SECONDS);
    }
}
