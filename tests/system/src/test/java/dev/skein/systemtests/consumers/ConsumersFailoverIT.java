package dev.skein.systemtests.consumers;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static dev.skein.systemtests.consumers.Traffic.await;
import static dev.skein.systemtests.consumers.Traffic.expected;
import static dev.skein.systemtests.consumers.Traffic.publish;
import static dev.skein.systemtests.consumers.Traffic.serials;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.Delivery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.systemtests.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A worker and a pattern subscription go on when their node is drained, and when the home region is lost. */
@Tag("slow")
class ConsumersFailoverIT {
    private static final int CHANNELS = 12;

    private final Queue<Message> followed = new ConcurrentLinkedQueue<>();
    private final Queue<Message> outputs = new ConcurrentLinkedQueue<>();
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private final Queue<String> repeated = new ConcurrentLinkedQueue<>();

    @Test
    void nothingIsLostAndNothingConfirmedComesAgain(@TempDir Path directory) throws IOException {
        try (RunningCluster cluster = aCluster().start(directory);
                SkeinClient publisher = Traffic.connect(cluster.endpoints());
                SkeinClient client = SkeinClient.builder()
                        .endpoints(cluster.endpoints())
                        .region("us")
                        .build()) {
            await(publisher.groups().create(GroupSpec.of("copy", "in.*"), GroupStart.earliest()));
            client.subscribePattern("in.*", SubscribeOptions.fromEarliest().withBufferedMessages(8), followed::add);
            client.subscribePattern("out.*", SubscribeOptions.fromEarliest(), outputs::add);
            client.consume("copy", 4, this::copy);
            publish(publisher, "in.", CHANNELS, 30);
            eventually(() -> assertTrue(confirmed.size() > CHANNELS));

            cluster.crash(cluster.nodes("us"));
            publish(publisher, "in.", CHANNELS, 30);
            eventually(() -> assertTrue(outputs.size() > CHANNELS * 30));

            String node = client.stats().node().orElseThrow();
            await(publisher.admin().drain(node));
            eventually(() -> assertNotEquals(Optional.of(node), client.stats().node()));
            publish(publisher, "in.", CHANNELS, 10);

            eventually(() -> assertEquals(expected("in.", CHANNELS, 70), serials(followed)));
            eventually(() -> assertEquals(expected("out.", CHANNELS, 70), serials(outputs)));
            outputs.forEach(output -> assertEquals(String.valueOf(output.serial()), output.text()));
            assertEquals(List.of(), List.copyOf(repeated));
        }
    }

    private void copy(Delivery delivery) {
        Message input = delivery.message();
        String key = input.channel() + "/" + input.serial();
        if (confirmed.contains(key)) {
            repeated.add(key);
        }
        delivery.publish(input.channel().replace(":in.", ":out."), OutgoingMessage.of(String.valueOf(input.serial())));
        delivery.acknowledge().thenRun(() -> confirmed.add(key));
    }
}
