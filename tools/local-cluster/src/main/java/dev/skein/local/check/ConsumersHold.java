package dev.skein.local.check;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks what a consumer group, a pattern subscription and a webhook have received. A pure function. */
public final class ConsumersHold {

    /**
     * Something that happened to one message.
     *
     * @param nanos on the machine's monotonic clock, which all its processes share
     */
    public record Event(String who, String channel, long serial, long nanos) {

        private Key key() {
            return new Key(channel, serial);
        }
    }

    /**
     * What a run has recorded.
     *
     * @param lastSerials of every channel that the readers cover
     * @param handled the start of each handler call
     * @param confirmed each acknowledgement, after its confirmation
     * @param subscribed what the pattern subscription delivered, across all resumptions
     * @param posted what the webhook's endpoint received
     */
    public record Evidence(
            Map<String, Long> lastSerials,
            List<Event> handled,
            List<Event> confirmed,
            List<Event> subscribed,
            List<Event> posted) {}

    private record Key(String channel, long serial) {}

    private ConsumersHold() {}

    public static List<Verdict> check(Evidence evidence) {
        Map<String, Long> lastSerials = evidence.lastSerials();
        return List.of(
                completeAndOrdered(Promise.GROUP_HANDLES_ALL, "handler calls", evidence.handled(), lastSerials)
                        .verdict(),
                neverAgain(evidence),
                exactlyOnce(evidence),
                completeAndOrdered(Promise.WEBHOOK_GETS_ALL, "messages posted", evidence.posted(), lastSerials)
                        .verdict());
    }

    /** A redelivery may go back in a channel, but no message may come before all earlier ones have. */
    private static Finding completeAndOrdered(
            Promise promise, String unit, List<Event> events, Map<String, Long> lastSerials) {
        Finding finding = new Finding(promise, unit);
        Map<String, Long> highest = new HashMap<>();
        for (Event event :
                events.stream().sorted(Comparator.comparingLong(Event::nanos)).toList()) {
            finding.looked();
            long before = highest.getOrDefault(event.channel(), 0L);
            if (event.serial() > before + 1) {
                finding.broken("%s got serial %d of %s after %d", event.who(), event.serial(), event.channel(), before);
            }
            highest.merge(event.channel(), event.serial(), Math::max);
        }
        lastSerials.forEach((channel, last) -> {
            long reached = highest.getOrDefault(channel, 0L);
            if (reached < last) {
                finding.broken("%s ended at serial %d of %d", channel, reached, last);
            }
        });
        return finding;
    }

    private static Verdict neverAgain(Evidence evidence) {
        Finding finding = new Finding(Promise.CONFIRMED_NEVER_RETURNS, "confirmed acknowledgements");
        Map<Key, Long> confirmedAt = new HashMap<>();
        for (Event event : evidence.confirmed()) {
            finding.looked();
            confirmedAt.merge(event.key(), event.nanos(), Math::min);
        }
        for (Event event : evidence.handled()) {
            long confirmed = confirmedAt.getOrDefault(event.key(), event.nanos());
            if (event.nanos() > confirmed) {
                finding.broken(
                        "%s got serial %d of %s %d ms after its confirmation",
                        event.who(), event.serial(), event.channel(), (event.nanos() - confirmed) / 1_000_000);
            }
        }
        return finding.verdict();
    }

    private static Verdict exactlyOnce(Evidence evidence) {
        Finding finding = completeAndOrdered(
                Promise.PATTERN_RESUMES_EXACTLY, "deliveries", evidence.subscribed(), evidence.lastSerials());
        Set<Key> seen = new HashSet<>();
        for (Event event : evidence.subscribed()) {
            if (!seen.add(event.key())) {
                finding.broken("%s got serial %d of %s twice", event.who(), event.serial(), event.channel());
            }
        }
        return finding.verdict();
    }
}
