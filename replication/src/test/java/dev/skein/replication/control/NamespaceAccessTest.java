package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.protobuf.TextFormat;
import dev.skein.core.ChannelName;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the rise to feature level 9 does with the keys and groups that a cluster has. */
class NamespaceAccessTest {

    private static final String LEVEL_8 = """
            feature_level: 8
            namespaces {spec {name: 'acme'} epoch: 11}
            namespaces {spec {name: 'jobs'} epoch: 13}
            keys {key {capabilities {channels: 'acme:*'} capabilities {channels: 'deleted:*'} capabilities {channels: '*'}}}
            groups {spec {name: 'push' channels: 'jobs:*' attempts_max: 1 dead_letter_channel: 'acme:dead'}}
            """;

    private final ControlMachine machine;

    NamespaceAccessTest() throws TextFormat.ParseException {
        machine = new ControlMachine(TextFormat.parse(LEVEL_8, ControlState.class), List.of("us"));
    }

    @Test
    void existingKeysAreBoundAndExistingDeadLetterChannelsAreClosed() throws TextFormat.ParseException {
        assertNull(apply(group("old", "acme:old")));
        assertEquals(DeadLetterChannels.NONE, DeadLetterChannels.of(machine.state()));

        assertNull(apply("raise_feature_level {level: 9}"));

        assertEquals(
                List.of(11L, -1L, 0L),
                machine.state().getKeys(0).getKey().getCapabilitiesList().stream()
                        .map(Capability::getNamespaceOrigin)
                        .toList());
        DeadLetterChannels closed = DeadLetterChannels.of(machine.state());
        assertNotNull(closed.denial(ChannelName.parse("acme:dead")));
        assertNotNull(closed.denial(ChannelName.parse("acme:old")));
        assertNull(closed.denial(ChannelName.parse("jobs:dead")));
    }

    @Test
    void aNamespaceHasALimitedNumberOfDeadLetterChannels() throws TextFormat.ParseException {
        apply("raise_feature_level {level: 9}");
        for (int i = 1; i < DeadLetterChannels.PER_NAMESPACE_MAX; i++) {
            assertNull(apply(group("brief", "acme:" + i)));
            apply(GroupRules.delete(GroupRules.find(machine.state(), "brief").orElseThrow())
                    .toString());
        }

        assertEquals(
                Reason.REASON_INVALID_ARGUMENT,
                apply(group("brief", "acme:more")).getReason());
        assertNull(apply(group("brief", "acme:1")));
    }

    private static String group(String name, String deadLetters) {
        return "create_group {spec {name: '%s' channels: 'jobs:*' attempts_max: 1 dead_letter_channel: '%s'}}"
                .formatted(name, deadLetters);
    }

    private Error apply(String command) throws TextFormat.ParseException {
        return machine.apply(machine.state().getVersion() + 1, TextFormat.parse(command, ControlCommand.class));
    }
}
