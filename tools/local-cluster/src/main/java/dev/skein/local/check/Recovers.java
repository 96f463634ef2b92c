package dev.skein.local.check;

import dev.skein.local.history.Client;
import dev.skein.local.history.History;
import dev.skein.local.history.Publish;
import dev.skein.local.history.Sighting;
import dev.skein.local.history.Source;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How long nothing came back: for every region's probes on every probe channel the receipts, and for every region's full subscriber the
 * deliveries. After the end of each trouble the next one comes within a bound, in which the time of later troubles that nobody has to survive
 * doesn't count; in a trouble that has to be survived no standstill is longer than another bound.
 */
public final class Recovers {

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final History history;
    private final List<Trouble> troubles;
    private final Map<Line, long[]> lines = new HashMap<>();

    /** What came back to whom. */
    private record Line(String what, String region, int channel) {}

    /**
     * Bounds in milliseconds.
     *
     * @param recovery from the end of a trouble until something comes
     * @param standstill longest in a trouble that has to be survived
     */
    public record Bounds(long recovery, long standstill) {}

    private Recovers(History history, List<Trouble> troubles) {
        this.history = history;
        this.troubles = List.copyOf(troubles);
        Map<Line, Instants> instants = new HashMap<>();
        history.publishes(publish -> note(publish, instants));
        List<Source> sources = history.sources();
        Map<Integer, Boolean> probed = new HashMap<>();
        instants.keySet().forEach(line -> probed.put(line.channel(), true));
        history.sightings(seen -> note(seen, sources.get(seen.source()), probed, instants));
        instants.forEach((line, nanos) -> lines.put(line, nanos.sorted()));
    }

    /** Arranges a finished history. */
    public static Recovers of(History history, List<Trouble> troubles) {
        return new Recovers(history, troubles);
    }

    private void note(Publish publish, Map<Line, Instants> instants) {
        Client client = history.client(publish.client());
        if (client.role().equals("probe")) {
            // Also of one that never had a receipt: that is what is looked for.
            Instants line = instants.computeIfAbsent(
                    new Line("receipt", client.region(), publish.channel()), unseen -> new Instants());
            if (publish.isAcknowledged()) {
                line.add(publish.returnedNanos());
            }
        }
    }

    private static void note(Sighting seen, Source source, Map<Integer, Boolean> probed, Map<Line, Instants> instants) {
        if (source.kind() == Source.Kind.SUBSCRIBER && probed.containsKey(seen.channel())) {
            instants.computeIfAbsent(new Line("delivery", source.where(), seen.channel()), unseen -> new Instants())
                    .add(seen.nanos());
        }
    }

    /** Judges every line in every trouble. */
    public Verdict check(Bounds bounds) {
        Finding finding = new Finding(Promise.RECOVERS, "channels watched during faults");
        for (Trouble trouble : troubles) {
            lines.forEach((line, nanos) -> {
                finding.looked();
                judge(trouble, line, nanos, bounds, finding);
            });
        }
        return finding.verdict();
    }

    private void judge(Trouble trouble, Line line, long[] nanos, Bounds bounds, Finding finding) {
        int next = after(nanos, trouble.healedNanos());
        boolean never = next == nanos.length;
        long waited = never ? -1 : calmMillis(trouble.healedNanos(), nanos[next]);
        if (never || waited > bounds.recovery()) {
            finding.broken(
                    "after %s: no %s in %s on %s %s (expected: within %d ms)",
                    trouble.name(),
                    line.what(),
                    line.region(),
                    history.channelName(line.channel()),
                    never ? "at all" : "for " + waited + " ms",
                    bounds.recovery());
        }
        Pause pause = longestPause(nanos, trouble);
        long longest = trouble.standstillMillisMax() > 0 ? trouble.standstillMillisMax() : bounds.standstill();
        if (trouble.survivable() && pause.millis() > longest) {
            finding.broken(
                    "in %s: no %s in %s on %s for %d ms from %s (expected: at most %d)",
                    trouble.name(),
                    line.what(),
                    line.region(),
                    history.channelName(line.channel()),
                    pause.millis(),
                    Instant.ofEpochMilli(history.wallMillis(pause.beginNanos())),
                    longest);
        }
    }

    private long calmMillis(long from, long until) {
        long troubled = troubles.stream()
                .filter(trouble -> !trouble.survivable())
                .mapToLong(trouble -> Math.min(trouble.healedNanos(), until) - Math.max(trouble.beginNanos(), from))
                .filter(nanos -> nanos > 0)
                .sum();
        return (until - from - troubled) / NANOS_PER_MILLI;
    }

    /** The longest time without a receipt, or a delivery, from the trouble's beginning on; over all regions and channels. */
    public long longestMillis(Trouble trouble) {
        return lines.values().stream()
                .mapToLong(nanos -> longestPause(nanos, trouble).millis())
                .max()
                .orElse(0);
    }

    /** Describes each line's longest pause in a trouble, if it exceeds this length. */
    public List<String> stalls(Trouble trouble, long millisMin) {
        List<String> stalls = new ArrayList<>();
        lines.forEach((line, nanos) -> {
            Pause pause = longestPause(nanos, trouble);
            if (pause.millis() > millisMin) {
                stalls.add(Instant.ofEpochMilli(history.wallMillis(pause.beginNanos())) + ": no " + line.what() + " in "
                        + line.region() + " on " + history.channelName(line.channel()) + " for " + pause.millis()
                        + " ms");
            }
        });
        return stalls.stream().sorted().toList();
    }

    /** The longest wait for a receipt or a delivery after the trouble's end, of those lines that have recovered. */
    public long recoveryMillis(Trouble trouble) {
        long longest = 0;
        for (long[] nanos : lines.values()) {
            int next = after(nanos, trouble.healedNanos());
            if (next < nanos.length) {
                longest = Math.max(longest, calmMillis(trouble.healedNanos(), nanos[next]));
            }
        }
        return longest;
    }

    private record Pause(long beginNanos, long millis) {}

    private static Pause longestPause(long[] nanos, Trouble trouble) {
        Pause longest = new Pause(trouble.beginNanos(), 0);
        for (int i = Math.max(1, after(nanos, trouble.beginNanos())); i < nanos.length; i++) {
            if (nanos[i - 1] > trouble.healedNanos()) {
                break;
            }
            // What stood still before belongs to the trouble before.
            long begin = Math.max(nanos[i - 1], trouble.beginNanos());
            long millis = (nanos[i] - begin) / NANOS_PER_MILLI;
            if (millis > longest.millis()) {
                longest = new Pause(begin, millis);
            }
        }
        return longest;
    }

    /** The index of the first instant that is not before the moment. */
    private static int after(long[] nanos, long moment) {
        int at = Arrays.binarySearch(nanos, moment);
        return at >= 0 ? at : -at - 1;
    }
}
