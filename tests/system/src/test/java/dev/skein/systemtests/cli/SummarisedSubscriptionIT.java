package dev.skein.systemtests.cli;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.Change;
import dev.skein.client.Deletion;
import dev.skein.client.Gap;
import dev.skein.client.GapCause;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.SubscriptionEvent;
import dev.skein.client.Summary;
import dev.skein.client.SummaryListener;
import dev.skein.client.SummaryOptions;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.server.SkeinServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client's summarised subscriptions, against three nodes. */
class SummarisedSubscriptionIT {
    private static final String ROOM = "chat:room";

    private final List<SkeinServer> nodes = new ArrayList<>();
    private SkeinClient client;

    private static final class Viewer implements SummaryListener {
        final List<String> events = new CopyOnWriteArrayList<>();
        final Map<String, Long> totals = new ConcurrentHashMap<>();
        volatile int outdated;

        @Override
        public void onEvent(SubscriptionEvent event) {
            if (event instanceof Message message) {
                events.add(message.payload().utf8());
            } else if (event instanceof Gap gap) {
                events.add(gap.cause() + " " + gap.lastSerial());
            }
        }

        @Override
        public synchronized void onSummary(Summary summary) {
            outdated += summary.outdated() ? 1 : 0;
            summary.totals().forEach(each -> totals.putAll(each.reactions()));
            summary.own().forEach(own -> events.add("own " + own.change().reaction()));
            summary.removed().forEach(gap -> events.add("removed " + gap.firstSerial()));
        }
    }

    @BeforeEach
    void start(@TempDir Path data) throws IOException {
        nodes.addAll(new SmallConfig(data, "a", "b", "c").startFounders());
        client = SkeinClient.builder().endpoints(nodes.get(0).clientAddress()).build();
        eventually(() -> client.admin()
                .createNamespace(NamespaceSpec.named("chat").withShards(1).withChanges())
                .join());
        client.publish(ROOM, OutgoingMessage.of("first")).join();
    }

    @AfterEach
    void stop() {
        client.close();
        nodes.forEach(SkeinServer::closeAtOnce);
    }

    @Test
    @Tag("slow")
    void messagesArriveExactlyAndReactionsAsTotalsAlsoAcrossAReconnect() {
        react(0, 600);
        Viewer ann = new Viewer();
        SubscribeOptions fewAtATime = SubscribeOptions.fromEarliest().withBufferedMessages(8);
        client.subscribeSummarised(ROOM, fewAtATime, SummaryOptions.defaults().withUser("u700"), ann);
        eventually(() -> assertEquals(1, ann.outdated));

        react(600, 800);
        eventually(() -> assertEquals(List.of("first", "own up"), ann.events));
        client.reattach();
        long second = client.publish(ROOM, OutgoingMessage.of("second")).join().serial();
        eventually(() -> assertTrue(ann.outdated >= 2 && ann.events.contains("second")));
        react(800, 900);
        client.deletions().delete(Deletion.of(ROOM, second)).join();

        eventually(() -> assertEquals(List.of("first", "own up", "second", "removed " + second), ann.events));
        eventually(() -> assertEquals(Map.of("up", 900L), ann.totals));
    }

    @Test
    void aViewerWhoIsFarBehindIsToldWhatWasSkipped() {
        react(0, 200);
        Viewer ann = new Viewer();
        client.subscribeSummarised(
                        ROOM,
                        SubscribeOptions.fromEarliest(),
                        SummaryOptions.defaults().withBehindMax(100),
                        ann)
                .started()
                .join();

        eventually(() -> assertEquals(List.of(GapCause.SKIPPED + " 201"), ann.events));
        client.publish(ROOM, OutgoingMessage.of("live")).join();

        eventually(() -> assertEquals(List.of(GapCause.SKIPPED + " 201", "live"), ann.events));
    }

    private void react(int firstUser, int endUser) {
        IntStream.range(firstUser, endUser)
                .mapToObj(user -> client.publish(
                        ROOM, OutgoingMessage.ofChange(Change.react(1, "up")).withUser("u" + user)))
                .toList()
                .forEach(receipt -> receipt.join());
    }
}
