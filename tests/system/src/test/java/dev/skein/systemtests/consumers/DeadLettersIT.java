package dev.skein.systemtests.consumers;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.Change;
import dev.skein.client.Deletion;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Retention;
import dev.skein.systemtests.cluster.ForcedRecovery;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Dead letters follow their originals. The namespace {@code default} is led in us, and the sources in eu. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DeadLettersIT {

    @TempDir
    private static Path directory;

    private static RunningCluster cluster;
    private static Letters letters;
    private static SkeinClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = aCluster()
                .withRegions("us", "eu", "ap")
                .withZones(1)
                .withShards(1)
                .withNodeSetting("logSegmentBytes", "16MiB")
                .start(directory);
        letters = Letters.at(cluster);
        client = letters.client();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    @Tag("slow")
    void anErasureCoversTheLettersOfDeletedAndExpiredMessagesButNoClientsCopy() throws IOException {
        create("plain");
        letters.publish("plain:a", "secret-deleted", "copied", "kept");
        letters.publish("plain:a", OutgoingMessage.of("secret-expired").withTimeToLive(Duration.ofSeconds(10)));
        letters.reject("plain:a", "dead1");
        OutgoingMessage copy = OutgoingMessage.of("copy");
        for (var header : letters.messages("dead1").get(1).headers()) {
            copy = copy.withHeader(header.key(), header.value().utf8());
        }
        letters.publish("dead1", copy);
        assertTrue(Letters.isOnDisk(directory, "secret-"));
        eventually(() -> assertEquals(3, letters.messages("plain:a").size()));

        letters.delete(Deletion.of("plain:a", 1, 2));

        assertEquals("kept copy", letters.texts("dead1"));
        assertFalse(Letters.isOnDisk(directory, "secret-"));
    }

    @Test
    void aLetterNamesTheAuthorOfItsOriginalButOnlyAModeratorMayChangeIt() {
        letters.create(NamespaceSpec.named("talk").withHomeRegion("eu").withChanges());
        letters.publish("talk:a", OutgoingMessage.of("rude").withUser("ann"));
        letters.rejectAndDeleteGroup("talk:a", "talk:dead");
        assertEquals(
                "ann",
                letters.messages("talk:dead").get(0).author().orElseThrow().user());

        for (OutgoingMessage change : List.of(
                OutgoingMessage.of("polite").withChange(Change.edit(1)), OutgoingMessage.ofChange(Change.delete(1)))) {
            SkeinException refusal =
                    assertThrows(SkeinException.class, () -> letters.publish("talk:dead", change.withUser("ann")));
            assertEquals(Reason.NOT_AUTHOR, refusal.reason());
        }
        assertEquals("rude", letters.texts("talk:dead"));

        letters.publish("talk:dead", OutgoingMessage.ofChange(Change.delete(1).asModerator()));
        assertEquals("", letters.texts("talk:dead"));
    }

    @Test
    @Tag("slow")
    void aLetterOfALetterOutlivesRetentionAndGroupsAndStillFollowsTheFirstOriginal() {
        create("first");
        create("second");
        letters.publish("first:a", "deleted", "purged");
        letters.publish("first:a", OutgoingMessage.of("superseded").withKey("k"));
        letters.rejectAndDeleteGroup("first:a", "second:dead");
        letters.rejectAndDeleteGroup("second:dead", "dead2");
        letters.trim("first:a");
        letters.trim("second:dead");

        letters.publish("first:a", OutgoingMessage.of("newer").withKey("k"));
        letters.delete(Deletion.of("first:a", 1));
        assertEquals("purged", letters.texts("dead2"));

        letters.trim("first:a");
        letters.delete(Deletion.purge("first:a"));
        assertEquals("", letters.texts("dead2"));
    }

    @Test
    @Tag("slow")
    void restoredLettersWaitForTheirSourceAndThenFollowIt(@TempDir Path backup) {
        create("shop");
        create("ops");
        letters.publish("shop:a", "one", "two");
        letters.rejectAndDeleteGroup("shop:a", "ops:dead");
        letters.rejectAndDeleteGroup("shop:a", "shop:dead");
        Backups.of(client)
                .create(backup, BackupOptions.defaults().withNamespace("shop").withNamespace("ops"));

        letters.deleteNamespace("shop");
        assertEquals("", letters.texts("ops:dead"));

        Backups.of(client)
                .restore(backup, RestoreOptions.defaults().withNamespace("ops").withNewName("ops2"));
        Backups.of(client)
                .restore(backup, RestoreOptions.defaults().withNamespace("shop").withNewName("twin"));
        letters.delete(Deletion.of("twin:a", 2));
        assertEquals("one", letters.texts("twin:dead"));

        Backups.of(client)
                .restore(backup, RestoreOptions.defaults().withNamespace("shop").withShards(2));
        letters.delete(Deletion.of("shop:a", 1));
        assertEquals("two", letters.texts("ops2:dead"));
        assertEquals("one", letters.texts("twin:dead"));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void lettersFollowTheirOriginalsAfterALeaderChangeAndAForcedRecovery() {
        create("hit");
        letters.publish("hit:a", "one", "two", "three");
        letters.rejectAndDeleteGroup("hit:a", "dead3");

        await(client.deletions().delete(Deletion.of("hit:a", 1)));
        cluster.crash(cluster.nodes("eu"));
        eventually(() -> assertEquals("two three", letters.texts("dead3")));

        cluster.crash(cluster.nodes("ap"));
        List<String> lost =
                List.of(cluster.nodes("eu").get(0), cluster.nodes("ap").get(0));
        eventually(Duration.ofMinutes(2), () -> await(ForcedRecovery.start(client, lost)));
        letters.delete(Deletion.of("hit:a", 3));
        assertEquals("two", letters.texts("dead3"));
    }

    private static void create(String namespace) {
        letters.create(NamespaceSpec.named(namespace)
                .withHomeRegion("eu")
                .withRetention(Retention.unlimited().withLatestPerKey()));
    }
}
