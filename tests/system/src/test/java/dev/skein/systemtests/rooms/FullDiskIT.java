package dev.skein.systemtests.rooms;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.skein.client.Change;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomRole;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.server.embedded.EmbeddedCluster;
import dev.skein.server.testing.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes that have so little free space that followers refuse messages too. */
@Timeout(180)
@Tag("slow")
class FullDiskIT {

    private static final String ROOM = "chat:a";

    @Test
    void whatTakesAccessAwayIsStoredAndWhatGrantsItIsRefused(@TempDir Path data) {
        TestNodes nodes = new TestNodes(data, "[{name: default, shards: 1}]", "us", "eu", "ap").withUniqueNames();
        long abuse;
        try (EmbeddedCluster cluster = nodes.start();
                SkeinClient client = connect(cluster)) {
            await(client.admin()
                    .createNamespace(NamespaceSpec.named("chat").withShards(1).withParticipants()));
            await(client.rooms().change(ROOM, RoomChange.create().withOpen(true)));
            Stream.of("ann", "bob", "cy", "dee")
                    .forEach(user -> await(client.rooms().change(ROOM, RoomChange.add(user, RoomRole.MODERATOR))));
            abuse = await(client.publish(ROOM, OutgoingMessage.of("abuse").withUser("bob")))
                    .serial();
        }

        nodes.withNodeOptions("  diskFreeMin: " + 8 * data.toFile().getUsableSpace() + "B\n");
        try (EmbeddedCluster cluster = nodes.start();
                SkeinClient client = connect(cluster)) {
            eventually(() -> assertFull(() -> await(client.rooms().change(ROOM, RoomChange.add("eve")))));

            OutgoingMessage deletion = OutgoingMessage.ofChange(Change.delete(abuse));
            assertFalse(await(client.publish(ROOM, deletion.withUser("bob"))).duplicate());
            for (RoomChange change : List.of(
                    RoomChange.ban("bob"),
                    RoomChange.remove("cy"),
                    RoomChange.mute("dee", Duration.ofHours(1)),
                    RoomChange.setRole("dee", RoomRole.MEMBER),
                    RoomChange.update().withOpen(false))) {
                assertFalse(await(client.rooms().change(ROOM, change)).duplicate(), change::toString);
            }
            await(client.rooms().forUser("ann").change(ROOM, RoomChange.leave()));

            assertEquals(1, await(client.rooms().describe(ROOM)).participants());
            assertFull(() -> await(client.rooms().change(ROOM, RoomChange.unban("bob"))));
            RoomChange described = RoomChange.update().withHideHistory(true).withDescription("{}");
            assertFull(() -> await(client.rooms().change(ROOM, described)));
            RoomChange mixed = RoomChange.update().withOpen(false).withHideHistory(false);
            assertFull(() -> await(client.rooms().change(ROOM, mixed)));
            assertFull(() -> await(client.publish(ROOM, OutgoingMessage.of("more"))));
        }
    }

    private static SkeinClient connect(EmbeddedCluster cluster) {
        return SkeinClient.builder()
                .endpoints(cluster.endpoints().toArray(String[]::new))
                .build();
    }

    private static void assertFull(Executable call) {
        assertEquals(Reason.DISK_FULL, assertThrows(SkeinException.class, call).reason());
    }
}
