package dev.skein.systemtests.consumers;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.client.Deletion;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.local.launch.ClusterDirectory;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class DeadLetterUpgradeIT {

    @Test
    void moreThanAPageOfLettersFromLevel6FollowTheirOriginalsAfterTheUpgrade(@TempDir Path directory)
            throws IOException {
        try (RunningCluster cluster = aCluster()
                        .withRegions("us")
                        .withShards(2)
                        .withNodeSetting("featureLevelMax", 6)
                        .start(directory);
                SkeinClient client = Letters.at(cluster).client()) {
            Letters letters = new Letters(client);
            IntStream.rangeClosed(1, 300)
                    .mapToObj(n -> client.publish("room", OutgoingMessage.of("m" + n)))
                    .toList()
                    .forEach(CompletableFuture::join);
            String group = letters.reject("room", "dead");
            await(client.deletions().delete(Deletion.of("room", 1)));

            cluster.stop(cluster.nodes());
            Path config = new ClusterDirectory(directory).config(cluster.nodes().get(0));
            Files.writeString(config, Files.readString(config).replaceAll("(featureLevelMax\\W+)6", "$17"));
            cluster.start(cluster.nodes());
            eventually(() -> assertEquals(299, letters.messages("dead").size()));
            letters.erase("room");

            await(client.groups().delete(group));
            letters.delete(Deletion.purgeBefore("room", 300));
            assertEquals("m300", letters.texts("dead"));
        }
    }
}
