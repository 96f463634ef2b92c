package dev.skein.client.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class NamespaceBuildersTest {
    private static final Retention RETENTION = new Retention(Duration.ofDays(1), 2, 3, Duration.ofDays(4), true);
    private static final Presence PRESENCE = new Presence(true, Duration.ofSeconds(5), 6, true, false);
    private static final EdgeOptions EDGE = EdgeOptions.defaults().withPublish(EdgeClients.NOBODY);

    @Test
    void everyOptionOfASpecCanBeSetByNameAndIsCopied() throws ReflectiveOperationException {
        NamespaceSpec spec = NamespaceSpec.builder("chat")
                .shards(7)
                .survivalGoal(SurvivalGoal.REGION)
                .homeRegion("eu")
                .voters(5)
                .fsync(FsyncMode.INTERVAL)
                .retention(RETENTION)
                .dedupWindow(Duration.ofHours(1))
                .messageBytesMax(99)
                .presence(PRESENCE)
                .edge(EDGE)
                .payload(PayloadFormat.JSON)
                .regions(List.of("eu"))
                .autoHome(true)
                .changes(true)
                .rooms(Preset.CHAT.rooms())
                .build();

        assertAllDiffer(NamespaceSpec.named("other"), spec);
        assertEquals(spec, spec.toBuilder().build());
        assertEquals(List.of(7, 5), List.of(spec.shards(), spec.voters()));
    }

    @Test
    void everyOptionOfAChangeCanBeSetByNameAndIsCopied() throws ReflectiveOperationException {
        NamespaceChange change = NamespaceChange.builder("chat")
                .survivalGoal(SurvivalGoal.REGION)
                .homeRegion("eu")
                .fsync(FsyncMode.INTERVAL)
                .retention(RETENTION)
                .dedupWindow(Duration.ofHours(1))
                .messageBytesMax(99)
                .presence(PRESENCE)
                .edge(EDGE)
                .payload(PayloadFormat.JSON)
                .regions(List.of("eu"))
                .retentionChange(RetentionChange.none().withLatestPerKey(true))
                .presenceChange(PresenceChange.none().withMembersMax(3))
                .enableChanges()
                .rooms(Preset.CHAT.rooms())
                .build();

        assertAllDiffer(NamespaceChange.of("other"), change);
        assertEquals(change, change.toBuilder().build());
    }

    private static void assertAllDiffer(Record defaults, Record built) throws ReflectiveOperationException {
        for (RecordComponent option : built.getClass().getRecordComponents()) {
            assertNotEquals(
                    option.getAccessor().invoke(defaults), option.getAccessor().invoke(built), option.getName());
        }
    }
}
