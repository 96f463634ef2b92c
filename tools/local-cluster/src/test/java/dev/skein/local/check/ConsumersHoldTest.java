package dev.skein.local.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.local.check.ConsumersHold.Event;
import dev.skein.local.check.ConsumersHold.Evidence;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConsumersHoldTest {

    private static final List<Event> ALL = serials(1, 2, 3);
    private static final List<Event> FIRST_CONFIRMED = List.of(new Event("w", "c", 1, 15));

    @Test
    void unconfirmedMessagesMayComeAgain() {
        assertEquals(List.of(), broken(serials(1, 2, 3, 2, 3), ALL, serials(1, 1, 2, 3)));
    }

    @Test
    void aConfirmedMessageMustNotComeAgain() {
        assertEquals(List.of(Promise.CONFIRMED_NEVER_RETURNS), broken(serials(1, 2, 1, 2, 3), ALL, ALL));
    }

    @Test
    void aGroupMustNeitherOvertakeNorStopEarly() {
        assertEquals(List.of(Promise.GROUP_HANDLES_ALL), broken(serials(1, 3, 2), ALL, ALL));
        assertEquals(List.of(Promise.GROUP_HANDLES_ALL), broken(serials(1, 2), ALL, ALL));
    }

    @Test
    void aPatternSubscriptionMustNeitherRepeatNorSkip() {
        assertEquals(List.of(Promise.PATTERN_RESUMES_EXACTLY), broken(ALL, serials(1, 2, 2, 3), ALL));
        assertEquals(List.of(Promise.PATTERN_RESUMES_EXACTLY), broken(ALL, serials(1, 3), ALL));
    }

    @Test
    void aWebhookMustGetEverything() {
        assertEquals(List.of(Promise.WEBHOOK_GETS_ALL), broken(ALL, ALL, serials(2, 3)));
    }

    private static List<Promise> broken(List<Event> handled, List<Event> subscribed, List<Event> posted) {
        return ConsumersHold.check(new Evidence(Map.of("c", 3L), handled, FIRST_CONFIRMED, subscribed, posted)).stream()
                .filter(verdict -> !verdict.isKept())
                .map(Verdict::promise)
                .toList();
    }

    /** At the times 10, 20, 30 and so on. */
    private static List<Event> serials(long... serials) {
        return IntStream.range(0, serials.length)
                .mapToObj(i -> new Event("w", "c", serials[i], 10L * (i + 1)))
                .toList();
    }
}
