package dev.skein.client.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.common.collect.Collections2;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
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
                .quota(NamespaceQuota.none().withConnections(5))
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
                .preset(Preset.LIVE)
                .rooms(Preset.CHAT.rooms())
                .quota(NamespaceQuota.none().withConnections(5))
                .build();

        assertAllDiffer(NamespaceChange.of("other"), change);
        assertEquals(change, change.toBuilder().build());
    }

    @Test
    void theOrderOfAPresetAndOtherOptionsDoesNotMatter() {
        List<UnaryOperator<NamespaceSpec.Builder>> calls = List.of(
                spec -> spec.preset(Preset.CHAT),
                spec -> spec.build().withParticipants().toBuilder(),
                spec -> spec.rooms(RoomOptions.none().withUserWritesPerSecond(1)),
                spec -> spec.payload(PayloadFormat.JSON_OBJECT).messageBytesMax(99));
        NamespaceSpec expected = NamespaceSpec.builder("chat")
                .changes(true)
                .payload(PayloadFormat.JSON_OBJECT)
                .messageBytesMax(99)
                .rooms(Preset.CHAT.rooms().withParticipants(true).withUserWritesPerSecond(1))
                .build();

        for (List<UnaryOperator<NamespaceSpec.Builder>> order : Collections2.permutations(calls)) {
            NamespaceSpec.Builder spec = NamespaceSpec.builder("chat");
            for (UnaryOperator<NamespaceSpec.Builder> call : order) {
                spec = call.apply(spec);
            }
            assertEquals(expected, spec.build());
        }
    }

    private static void assertAllDiffer(Record defaults, Record built) throws ReflectiveOperationException {
        for (RecordComponent option : built.getClass().getRecordComponents()) {
            assertNotEquals(
                    option.getAccessor().invoke(defaults), option.getAccessor().invoke(built), option.getName());
        }
    }
}
