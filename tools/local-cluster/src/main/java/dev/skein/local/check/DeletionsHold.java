package dev.skein.local.check;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks reads and files against the deletions of a run. Every payload of the run is unique. */
public final class DeletionsHold {

    /** The time of an acknowledgement that never came. */
    public static final long NEVER = Long.MAX_VALUE;

    /** An acknowledged message. */
    public record Stored(String channel, long serial, String payload) {}

    /**
     * A deletion, a purge, a newer message with the same key, or an expiry.
     *
     * @param notice the payload published with it; empty: none
     * @param possibleNanos from when it may have taken effect
     * @param certainNanos from when it has; {@link #NEVER} if its outcome is unknown
     */
    public record Removal(
            String channel, long first, long last, String notice, long possibleNanos, long certainNanos) {}

    /** A message, or a gap if the payload is empty. */
    public record Item(long first, long last, String payload) {}

    /**
     * What a history read or a subscription returned.
     *
     * @param whole it covers the channel from its first serial to the end of the run
     */
    public record Reading(
            String reader, String channel, long beganNanos, long endedNanos, List<Item> items, boolean whole) {}

    /**
     * The payloads found in a node's files after the cluster reported everything erased.
     *
     * @param askedNanos when the wait for the erasure began
     */
    public record Search(String node, long askedNanos, Set<String> found) {}

    /** Everything that a run has recorded. */
    public record Evidence(
            List<Stored> stored, List<Removal> removals, List<Reading> readings, List<Search> searches) {}

    private record Place(String channel, long serial) {}

    private final Evidence evidence;
    private final Map<Place, String> payloads = new HashMap<>();
    private final Map<String, Long> lastSerials = new HashMap<>();
    private final Map<Place, Long> possible = new HashMap<>();
    private final Map<Place, Long> certain = new HashMap<>();
    private final Finding gone = new Finding(Promise.DELETED_IS_GONE, "serials read after their deletion");
    private final Finding others = new Finding(Promise.ONLY_DELETED_IS_GONE, "serials and notices read");
    private final Finding erased = new Finding(Promise.ERASED, "deleted payloads searched for");

    private DeletionsHold(Evidence evidence) {
        this.evidence = evidence;
        for (Stored message : evidence.stored()) {
            payloads.put(new Place(message.channel(), message.serial()), message.payload());
            lastSerials.merge(message.channel(), message.serial(), Math::max);
        }
        for (Removal removal : evidence.removals()) {
            for (long serial = removal.first(); serial <= removal.last(); serial++) {
                possible.merge(new Place(removal.channel(), serial), removal.possibleNanos(), Math::min);
                certain.merge(new Place(removal.channel(), serial), removal.certainNanos(), Math::min);
            }
        }
    }

    public static List<Verdict> check(Evidence evidence) {
        DeletionsHold checker = new DeletionsHold(evidence);
        evidence.readings().forEach(checker::check);
        evidence.searches().forEach(checker::check);
        return List.of(checker.gone.verdict(), checker.others.verdict(), checker.erased.verdict());
    }

    private void check(Reading reading) {
        long next = reading.whole() || reading.items().isEmpty()
                ? 1
                : reading.items().get(0).first();
        for (Item item : reading.items()) {
            if (item.first() != next) {
                others.broken(
                        "%s read %s#%d (expected: serial %d next)",
                        reading.reader(), reading.channel(), item.first(), next);
            }
            for (long serial = item.first(); serial <= item.last(); serial++) {
                check(reading, new Place(reading.channel(), serial), item.payload());
            }
            next = item.last() + 1;
        }
        if (reading.whole()) {
            long last = lastSerials.getOrDefault(reading.channel(), 0L);
            if (next <= last) {
                others.broken(
                        "%s read %s up to serial %d (expected: %d)",
                        reading.reader(), reading.channel(), next - 1, last);
            }
            checkNotices(reading);
        }
    }

    private void check(Reading reading, Place place, String payload) {
        String expected = payloads.get(place);
        if (certain.getOrDefault(place, NEVER) < reading.beganNanos()) {
            gone.looked();
            if (!payload.isEmpty()) {
                gone.broken("%s read %s#%d after its deletion", reading.reader(), place.channel(), place.serial());
            }
        } else if (expected != null) {
            others.looked();
            boolean excused = payload.isEmpty() && possible.getOrDefault(place, NEVER) <= reading.endedNanos();
            if (!excused && !payload.equals(expected)) {
                others.broken(
                        "%s read %s at %s#%d (expected: %s)",
                        reading.reader(),
                        payload.isEmpty() ? "a gap" : payload,
                        place.channel(),
                        place.serial(),
                        expected);
            }
        }
    }

    private void checkNotices(Reading reading) {
        Map<String, Integer> counts = new HashMap<>();
        reading.items().forEach(item -> counts.merge(item.payload(), 1, Integer::sum));
        for (Removal removal : evidence.removals()) {
            if (removal.channel().equals(reading.channel()) && !removal.notice().isEmpty()) {
                others.looked();
                int count = counts.getOrDefault(removal.notice(), 0);
                if (count > 1 || (count == 0 && removal.certainNanos() != NEVER)) {
                    others.broken("%s read the notice %s %d times", reading.reader(), removal.notice(), count);
                }
            }
        }
    }

    /** A search that found nothing at all proves nothing, and is not counted. */
    private void check(Search search) {
        if (search.found().isEmpty()) {
            return;
        }
        payloads.forEach((place, payload) -> {
            if (certain.getOrDefault(place, NEVER) < search.askedNanos()) {
                erased.looked();
                if (search.found().contains(payload)) {
                    erased.broken(
                            "the files of %s hold %s, the payload of %s#%d",
                            search.node(), payload, place.channel(), place.serial());
                }
            }
        });
    }
}
