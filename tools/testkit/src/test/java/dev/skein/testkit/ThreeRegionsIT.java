package dev.skein.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.PayloadFormat;
import java.lang.management.ManagementFactory;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import javax.management.ObjectName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

class ThreeRegionsIT {

    @RegisterExtension
    static final SkeinExtension skein = SkeinExtension.threeRegions()
            .withNamespace(NamespaceSpec.named("orders").withPayload(PayloadFormat.JSON))
            .withTokenSecret("a secret of at least 32 characters");

    @BeforeEach
    void regionsThatATestLeftStoppedRunAgain() {
        assertTrue(skein.regions().stream().allMatch(Region::isRunning));
    }

    @Test
    void aRestoredRegionHasWhatWasPublishedDuringItsOutage(SkeinClient client) {
        client.blocking().publish("orders:1", OutgoingMessage.of("1"));
        skein.region("us").stop();
        client.blocking().publish("orders:1", OutgoingMessage.of("2"));
        skein.region("us").restore();
        skein.region("eu").stop();

        try (SkeinClient inUs = skein.clientBuilder()
                .endpoints(skein.region("us").endpoint())
                .followRoutes(false)
                .build()) {
            inUs.blocking().publish("orders:1", OutgoingMessage.of("3"));
            List<Message> history = inUs.blocking()
                    .history(HistoryQuery.oldestFirst("orders:1"))
                    .messages();
            assertEquals(
                    List.of("1", "2", "3"), history.stream().map(Message::text).toList());
        }
    }

    @RepeatedTest(2)
    @Tag("slow")
    void dataSurvivesATestThatLeavesAllRegionsStopped(RepetitionInfo repetition, SkeinClient client) {
        assertEquals(
                repetition.getCurrentRepetition(),
                client.blocking().publish("orders:2", OutgoingMessage.of("1")).serial());
        if (repetition.getCurrentRepetition() == 1) {
            skein.regions().forEach(Region::stop);
        }
    }

    @Test
    void theGatewayAcceptsTheApiKey() throws Exception {
        HttpRequest publish = HttpRequest.newBuilder(skein.gateway().resolve("/api/publish"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("X-API-Key", skein.apiKey())
                .POST(HttpRequest.BodyPublishers.ofString("{\"channel\": \"orders:3\", \"data\": {}}"))
                .build();
        String response = HttpClient.newHttpClient()
                .send(publish, HttpResponse.BodyHandlers.ofString())
                .body();
        assertTrue(response.contains("\"offset\":1"), response);
    }

    @Test
    void aClientWithoutACredentialIsRefused() {
        try (SkeinClient anonymous =
                SkeinClient.builder().endpoints(skein.endpoints()).build()) {
            SkeinException refused = assertThrows(
                    SkeinException.class, () -> anonymous.blocking().publish("orders:4", OutgoingMessage.of("1")));
            assertEquals(Reason.UNAUTHENTICATED, refused.reason());
        }
    }

    @Test
    void anUnknownRegionIsRefusedWithTheKnownOnes() {
        assertEquals(
                "region: sa (expected: one of us, eu, ap)",
                assertThrows(IllegalArgumentException.class, () -> skein.region("sa"))
                        .getMessage());
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("slow")
    void theJvmKeepsItsSignalHandlers() throws Exception {
        skein.client();
        String info = (String) ManagementFactory.getPlatformMBeanServer()
                .invoke(new ObjectName("com.sun.management:type=DiagnosticCommand"), "vmInfo", null, null);
        assertTrue(info.lines().anyMatch(line -> line.matches("\\s*SIG\\w+: SR_handler.*")), info);
    }
}
