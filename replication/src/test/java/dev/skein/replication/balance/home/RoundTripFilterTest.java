package dev.skein.replication.balance.home;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RoundTripFilterTest {

    private static final Set<String> REGIONS = Set.of("us", "ap");

    private final RoundTripFilter filter = new RoundTripFilter();
    private RoundTrips committed = new RoundTrips(Map.of());
    private int commits;

    @Test
    void theFirstValueIsTheLeastOfSeveralSamples() {
        assertEquals(OptionalInt.empty(), sample(900));
        assertEquals(OptionalInt.of(215), sample(215));
    }

    @Test
    void aLongerRoundTripCountsOnlyWhenItLasts() {
        for (int i = 0; i < RoundTripFilter.CORRECTION_INTERVAL; i++) {
            sample(215);
        }
        for (int i = 1; i < RoundTripFilter.WINDOW; i++) {
            assertEquals(OptionalInt.of(215), sample(400));
        }
        assertEquals(OptionalInt.of(400), sample(400));
        assertEquals(OptionalInt.of(215), sample(215));
    }

    @Test
    void aSlowlyFallingValueIsCorrectedOnceAMinute() {
        for (int i = 0; i < 2 * RoundTripFilter.CORRECTION_INTERVAL; i++) {
            sample(300 - 3 * i);
        }

        assertEquals(3, commits);
        assertEquals(OptionalInt.of(231), committed.millis("us", "ap"));
    }

    @Test
    void aDayOfJitterCausesAlmostNoCommits() {
        Random random = new Random(1);
        for (int i = 0; i < 17_280; i++) {
            sample(215 + random.nextInt(random.nextInt(20) == 0 ? 500 : 20));
        }
        assertTrue(commits <= 3, commits + " commits");
    }

    @Test
    void anUnreachableRegionKeepsItsValueAndARemovedOneLosesIt() {
        sample(215);
        sample(215);

        RoundTripFilter successor = new RoundTripFilter();
        assertEquals(
                committed.toProto(),
                successor
                        .sample(REGIONS, (from, to) -> Optional.empty(), committed)
                        .toProto());
        assertEquals(
                List.of(),
                successor
                        .sample(Set.of("us"), (from, to) -> Optional.of(1L), committed)
                        .toProto());
    }

    private OptionalInt sample(long millis) {
        RoundTrips next = filter.sample(REGIONS, (from, to) -> Optional.of(millis * 1_000), committed);
        commits += next.toProto().equals(committed.toProto()) ? 0 : 1;
        committed = next;
        return committed.millis("us", "ap");
    }
}
