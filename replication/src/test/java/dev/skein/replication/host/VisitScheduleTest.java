package dev.skein.replication.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.replication.group.Activity;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class VisitScheduleTest {

    private final VisitSchedule<String> schedule = new VisitSchedule<>();
    private final Activity quiet = new Activity();

    @BeforeEach
    void rest() {
        schedule.add("busy", new Activity());
        schedule.add("quiet", quiet);
        assertEquals(List.of("busy", "quiet"), schedule.due(List.of(), 0));
        while (!quiet.isResting()) {
            quiet.visited(true);
        }
        assertEquals(List.of("busy"), schedule.due(List.of(), 0));
    }

    @Test
    void activityEndsARest() {
        quiet.note();
        quiet.visited(true);

        assertEquals(List.of("busy", "quiet"), schedule.due(List.of(), 0));
    }

    @Test
    void aChangeOfTheNodeEndsEveryRest() {
        assertEquals(List.of("busy", "quiet"), schedule.due(List.of("disk full"), 0));
    }

    @Test
    void aRestingReplicaIsVisitedOncePerPeriod() {
        assertEquals(List.of("busy", "quiet"), schedule.due(List.of(), Activity.REST_MILLIS));
        assertEquals(List.of("busy"), schedule.due(List.of(), Activity.REST_MILLIS + 1));
    }

    @Test
    void aRemovedReplicaIsNotVisitedThoughItWakes() {
        schedule.remove("quiet");
        quiet.note();

        assertEquals(List.of("busy"), schedule.due(List.of(), 0));
    }

    @Test
    void theRevisionLastsOnlyWhileAllReplicasRest() {
        assertTrue(schedule.restingRevision().isEmpty());
        schedule.remove("busy");
        schedule.due(List.of(), 0);
        long first = schedule.restingRevision().orElseThrow();
        schedule.due(List.of(), 1);
        assertEquals(OptionalLong.of(first), schedule.restingRevision());

        quiet.note();
        assertTrue(schedule.restingRevision().isEmpty());
    }
}
