package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupStart;
import dev.skein.proto.admin.v1.GroupUpdate;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlRecovered;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.DeleteNamespace;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupRulesTest {
    private static final GroupStart EARLIEST =
            GroupStart.newBuilder().setEarliest(true).build();

    private ControlMachine machine = new ControlMachine(
            ControlState.newBuilder()
                    .setFeatureLevel(FeatureLevel.CONSUMER_GROUPS)
                    .addNamespaces(Namespace.newBuilder()
                            .setSpec(NamespaceSpec.newBuilder().setName("chat")))
                    .addNamespaces(Namespace.newBuilder()
                            .setSpec(NamespaceSpec.newBuilder().setName("jobs")))
                    .build(),
            List.of("us"));
    private long timeMillis = 1_000;

    @Test
    void aRepeatedResetDoesNotDiscardProgressAgain() {
        apply(create("push", "chat:*"));
        ConsumerGroup created = group("push");

        assertNull(apply(GroupRules.reset(created, EARLIEST)));
        ConsumerGroup reset = group("push");
        assertNull(apply(GroupRules.reset(created, EARLIEST)));

        assertTrue(reset.getGeneration() > created.getGeneration());
        assertEquals(reset, group("push"));
    }

    @Test
    void lateCommandsMissANewGroupOfTheSameNameEvenIfTheClockWentBack() {
        apply(create("push", "chat:*"));
        ConsumerGroup old = group("push");
        apply(GroupRules.delete(old));
        timeMillis = 5;
        apply(create("push", "chat:*"));

        assertEquals(Reason.REASON_NOT_FOUND, apply(GroupRules.delete(old)));
        assertEquals(Reason.REASON_NOT_FOUND, apply(GroupRules.pause(old, true)));
        assertTrue(group("push").getGeneration() > old.getGeneration());
    }

    @Test
    void updatesFromTheSameViewAllHoldUnlessTheyContradict() throws Exception {
        raiseLevel();
        apply(create("name: 'g' channels: 'chat:*' webhook { secret: 'old' timeout_ms: 100 }"));
        ConsumerGroup seen = group("g");

        assertNull(apply(update(seen, "webhook { secret: 'new' previous_secret_expires_ms: 7 }")));
        assertNull(apply(update(seen, "webhook { secret: 'new' previous_secret_expires_ms: 8 }")));
        assertNull(apply(update(seen, "webhook { timeout_ms: 5000 }")));
        assertEquals(Reason.REASON_INVALID_ARGUMENT, apply(update(seen, "lease_ms: 2000")));

        assertEquals(
                spec("webhook { secret: 'new' previous_secret: 'old' previous_secret_expires_ms: 7 timeout_ms: 5000 }")
                        .getWebhook(),
                group("g").getSpec().getWebhook());
        assertEquals("", GroupRules.redacted(group("g")).getSpec().getWebhook().getPreviousSecret());
        assertEquals(seen.getGeneration(), group("g").getGeneration());
    }

    @Test
    void aCycleOfDeadLettersIsRefusedButAChainIsNot() throws Exception {
        raiseLevel();
        assertNull(apply(create("name: 'a' channels: 'chat:a*' dead_letter_channel: 'chat:b'")));
        assertNull(apply(create("name: 'b' channels: 'chat:b' dead_letter_channel: 'jobs:c'")));

        assertEquals(
                Reason.REASON_INVALID_ARGUMENT,
                apply(create("name: 'c' channels: 'jobs:*' dead_letter_channel: 'chat:a1'")));
        assertEquals(Reason.REASON_INVALID_ARGUMENT, apply(update(group("b"), "dead_letter_channel: 'chat:a'")));
    }

    @Test
    void aDeadLetterChannelAlwaysHasItsNamespace() throws Exception {
        raiseLevel();
        apply(create("name: 'a' channels: 'chat:*' dead_letter_channel: 'jobs:dead'"));
        apply(create("name: 'own' channels: 'jobs:a' dead_letter_channel: 'jobs:dead'"));
        assertEquals(Reason.REASON_INVALID_ARGUMENT, apply(deleteNamespace("jobs")));

        assertNull(apply(update(group("a"), "dead_letter_channel: ''")));
        assertNull(apply(deleteNamespace("jobs")));
        assertEquals(Reason.REASON_UNKNOWN_NAMESPACE, apply(update(group("a"), "dead_letter_channel: 'jobs:dead'")));
    }

    @Test
    void entriesOfLevelSixReplayWithoutTheChecksOfDeadLetterChannels() throws Exception {
        assertNull(apply(create("name: 'a' channels: 'chat:*' dead_letter_channel: 'jobs:dead'")));
        assertNull(apply(create("name: 'b' channels: 'jobs:*' dead_letter_channel: 'chat:dead'")));
        assertNull(apply(deleteNamespace("jobs")));
    }

    @Test
    void deletingANamespaceDeletesOnlyItsGroups() {
        List.of("c", "a", "d").forEach(name -> apply(create(name, "jobs:*")));
        apply(create("b", "chat:room"));
        long version = machine.state().getGroupsVersion();

        apply(deleteNamespace("chat"));

        assertEquals(
                List.of("a", "c", "d"),
                machine.state().getGroupsList().stream()
                        .map(each -> each.getSpec().getName())
                        .toList());
        assertTrue(machine.state().getGroupsVersion() > version);
        assertEquals(Reason.REASON_UNKNOWN_NAMESPACE, apply(create("b", "chat:room")));
    }

    @Test
    void namesAreUniqueAndANamespaceHasALimit() {
        for (int i = 0; i < GroupRules.GROUPS_PER_NAMESPACE_MAX; i++) {
            assertNull(apply(create("g" + i, "chat:*")));
        }

        assertEquals(Reason.REASON_ALREADY_EXISTS, apply(create("g7", "jobs:*")));
        assertEquals(Reason.REASON_INVALID_ARGUMENT, apply(create("more", "chat:*")));
        assertNull(apply(create("more", "jobs:*")));
    }

    @Test
    void belowItsFeatureLevelNothingIsStored() {
        machine.load(machine.state().toBuilder()
                .setFeatureLevel(FeatureLevel.ELASTIC)
                .build());

        apply(deleteNamespace("chat"));
        apply(ControlCommand.newBuilder().setControlRecovered(ControlRecovered.getDefaultInstance()));

        assertEquals(0, machine.state().getGroupsVersion());
    }

    @Test
    void defaultsAreFilledInAndCompletingAgainChangesNothing() throws Exception {
        GroupSpec spec = GroupSpecs.complete(spec("name: 'a' channels: 'room.*' dead_letter_channel: 'dead'"));

        assertEquals(
                spec("name: 'a' channels: 'default:room.*' lease_ms: 30000 attempts_max: 5 backoff_min_ms: 1000"
                        + " backoff_max_ms: 60000 dead_letter_channel: 'default:dead'"),
                spec);
        assertEquals(spec, GroupSpecs.complete(spec));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "name: '' | group:",
                "name: 'a,b' | group:",
                "name: 'a\\n' | group:",
                "channels: '*' | channels:",
                "channels: '' | channels:",
                "channels: 'chat:a*b' | channels:",
                "lease_ms: 999 | lease_ms: 999",
                "lease_ms: 4294967295 | lease_ms: 4294967295",
                "attempts_max: 3 | attempts_max: 3 (expected: a dead-letter channel",
                "attempts_max: 1001 dead_letter_channel: 'x' | attempts_max: 1001",
                "backoff_min_ms: 9 backoff_max_ms: 8 | backoff_min_ms: 9",
                "backoff_max_ms: 86400001 | backoff_max_ms:",
                "dead_letter_channel: 'chat:dead' | dead_letter_channel: chat:dead (expected: a channel outside chat:*)",
                "dead_letter_channel: 'Chat:x' | dead_letter_channel.namespace:",
                "lease_ms: 1000 webhook { timeout_ms: 1000 } | webhook.timeout_ms: 1000"
            })
    void anInvalidSettingIsRefusedByName(String change, String problem) throws Exception {
        GroupSpec.Builder wanted = spec("name: 'a' channels: 'chat:*'").toBuilder();
        TextFormat.merge(change, wanted);

        String text = assertThrows(IllegalArgumentException.class, () -> GroupSpecs.complete(wanted.build()))
                .getMessage();

        assertTrue(text.startsWith(problem), text);
        assertFalse(text.contains("\n"));
    }

    private static GroupSpec spec(String text) throws TextFormat.ParseException {
        return TextFormat.parse(text, GroupSpec.class);
    }

    private void raiseLevel() {
        machine = new ControlMachine(
                machine.state().toBuilder()
                        .setFeatureLevel(FeatureLevel.COMBINED)
                        .build(),
                List.of("us"));
    }

    private static ControlCommand.Builder update(ConsumerGroup seen, String text) throws TextFormat.ParseException {
        return GroupRules.update(seen, GroupSpecs.complete(seen.getSpec(), TextFormat.parse(text, GroupUpdate.class)));
    }

    private static ControlCommand.Builder create(String text) throws TextFormat.ParseException {
        return ControlCommand.newBuilder()
                .setCreateGroup(CreateGroupRequest.newBuilder().setSpec(GroupSpecs.complete(spec(text))));
    }

    private static ControlCommand.Builder create(String name, String channels) {
        return ControlCommand.newBuilder()
                .setCreateGroup(CreateGroupRequest.newBuilder()
                        .setSpec(GroupSpec.newBuilder().setName(name).setChannels(channels)));
    }

    private static ControlCommand.Builder deleteNamespace(String name) {
        return ControlCommand.newBuilder()
                .setDeleteNamespace(DeleteNamespace.newBuilder().setName(name));
    }

    private ConsumerGroup group(String name) {
        return GroupRules.find(machine.state(), name).orElseThrow();
    }

    /** Returns why the command was refused, or null. */
    private Reason apply(ControlCommand.Builder command) {
        Error refusal = machine.apply(
                machine.state().getVersion() + 1, command.setTimeMs(timeMillis).build());
        return refusal == null ? null : refusal.getReason();
    }
}
