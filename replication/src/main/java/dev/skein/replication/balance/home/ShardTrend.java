package dev.skein.replication.balance.home;

import dev.skein.replication.balance.home.LatencyModel.Gain;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The hysteresis of one shard. Its traffic is cut into periods, and it moves when another site has been clearly faster
 * for several periods in a row. Not thread-safe.
 *
 * <p>"Clearly" compares the mean gain with its standard deviation over the messages. If all publishers gain, a few
 * milliseconds are enough. If some gain what others lose, the split must be about 63 to 37 or wider, and too wide to be
 * chance. Each move doubles the periods that the next one needs, which stops a shard from chasing alternating bursts.
 */
final class ShardTrend {

    /** A period ends when it has lasted this long and has this many messages. */
    static final long PERIOD_MILLIS = 10_000;

    static final int PERIOD_MESSAGES = 10;

    /** Periods in a row before a first move. */
    static final int PERIODS = 3;

    /** At most 192 periods, or 32 minutes. */
    private static final int DOUBLINGS_MAX = 6;

    /** One doubling is taken back after this many times the wait that it causes: 20 minutes for the first. */
    private static final int CALM_WAITS = 20;

    private static final double GAIN_MILLIS_MIN = 5;
    private static final double DEVIATIONS = 0.25;
    private static final double STANDARD_ERRORS = 4;

    /** A move and the mean latency that it saves. */
    record Verdict(Site site, int gainMillis) {}

    private final Map<String, Long> period = new HashMap<>();
    private long periodStartMillis;

    /** The traffic of the periods in a row that favoured a move. */
    private final Map<String, Long> evidence = new HashMap<>();

    private int periods;
    private String home;
    private int doublings;
    private long calmSinceMillis;

    ShardTrend(String home, long nowMillis) {
        this.home = home;
        this.periodStartMillis = nowMillis;
    }

    void count(String region, long messages) {
        period.merge(region, messages, Long::sum);
    }

    /** Ends the period if it is complete. A verdict is repeated after each period until the shard has moved. */
    Optional<Verdict> judge(LatencyModel model, Site present, long nowMillis) {
        follow(present.region(), nowMillis);
        long messages = period.values().stream().mapToLong(Long::longValue).sum();
        if (nowMillis - periodStartMillis < PERIOD_MILLIS || messages < PERIOD_MESSAGES) {
            return Optional.empty();
        }
        Site best = weigh(model, present);
        period.clear();
        periodStartMillis = nowMillis;
        Gain gain = model.gain(present, best, evidence);
        boolean proven = periods >= PERIODS << doublings
                && exceeds(gain, DEVIATIONS + STANDARD_ERRORS / Math.sqrt((double) gain.messages()));
        return proven ? Optional.of(new Verdict(best, (int) Math.round(gain.meanMillis()))) : Optional.empty();
    }

    private void follow(String region, long nowMillis) {
        while (doublings > 0 && nowMillis - calmSinceMillis >= calmMillis()) {
            calmSinceMillis += calmMillis();
            doublings--;
        }
        if (!region.equals(home)) {
            home = region;
            doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
            calmSinceMillis = nowMillis;
            forget();
        }
    }

    private long calmMillis() {
        return CALM_WAITS * PERIOD_MILLIS * (PERIODS << doublings);
    }

    /** Adds the period to the evidence, or starts again. Returns the site that the evidence favours. */
    private Site weigh(LatencyModel model, Site present) {
        Site latest = model.best(present, period);
        Site favourite = model.best(present, evidence);
        if (exceeds(model.gain(favourite, latest, period), DEVIATIONS)) {
            // The publishers have moved on, and the earlier periods would send the shard to where they were.
            forget();
            favourite = latest;
        }
        if (!exceeds(model.gain(present, favourite, period), DEVIATIONS)) {
            forget();
            if (!exceeds(model.gain(present, latest, period), DEVIATIONS)) {
                return present;
            }
        }
        period.forEach((region, messages) -> evidence.merge(region, messages, Long::sum));
        periods++;
        return model.best(present, evidence);
    }

    private void forget() {
        evidence.clear();
        periods = 0;
    }

    private static boolean exceeds(Gain gain, double deviations) {
        return gain.meanMillis() - deviations * gain.deviationMillis() >= GAIN_MILLIS_MIN;
    }
}
