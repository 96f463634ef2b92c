package dev.skein.examples.orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.skein.client.OutgoingMessage;
import dev.skein.client.PublishOptions;
import dev.skein.client.SkeinClient;
import dev.skein.examples.orders.OrderController.Appended;
import dev.skein.examples.orders.OrderController.Event;
import dev.skein.testkit.SkeinExtension;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.reactive.server.WebTestClient;

/** {@code @DirtiesContext} keeps Spring from caching a client whose nodes end with this class. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT, properties = "server.shutdown=immediate")
@DirtiesContext
@Timeout(120)
class OrdersIT {

    @RegisterExtension
    static final SkeinExtension skein = SkeinExtension.threeRegions();

    private WebTestClient web;

    @DynamicPropertySource
    static void endpoints(DynamicPropertyRegistry properties) {
        properties.add("skein.endpoints", () -> String.join(",", skein.endpoints()));
    }

    @BeforeEach
    void connect(@LocalServerPort int port) {
        web = WebTestClient.bindToServer()
                .baseUrl("http://127.0.0.1:" + port)
                .responseTimeout(Duration.ofSeconds(60))
                .build();
    }

    @Test
    void retriesAndStreamsContinueAfterTheHomeRegionIsLost() {
        assertEquals(new Appended(1, false), append("k1", "placed"));
        assertEquals(new Appended(2, false), append("k2", "paid"));
        Iterator<Event> stream = web.get()
                .uri("/orders/1/stream")
                .header("Last-Event-ID", "1")
                .exchange()
                .returnResult(Event.class)
                .getResponseBody()
                .take(2)
                .toIterable()
                .iterator();
        assertEquals(new Event(2, "paid"), stream.next());

        skein.region("us").stop();

        assertEquals(new Appended(2, true), append("k2", "paid"));
        assertEquals(new Appended(3, false), append("k3", "shipped"));
        assertEquals(new Event(3, "shipped"), stream.next());
    }

    @Test
    void listsMoreThanOnePageOfEvents(SkeinClient client) {
        List<OutgoingMessage> events = Collections.nCopies(150, OutgoingMessage.of("scanned"));
        client.blocking().publish("order.2", events, PublishOptions.defaults());
        web.get().uri("/orders/2/events").exchange().expectBodyList(Event.class).hasSize(150);
    }

    @Test
    void theApplicationSeesOnlyItsOwnLibraries() {
        // Only the server has RocksDB.
        assertThrows(ClassNotFoundException.class, () -> Class.forName("org.rocksdb.RocksDB"));
        assertThrows(ClassNotFoundException.class, () -> Class.forName("dev.skein.server.SkeinServerMain"));
    }

    private Appended append(String key, String text) {
        return web.post()
                .uri("/orders/1/events")
                .header("Idempotency-Key", key)
                .bodyValue(text)
                .exchange()
                .expectStatus()
                .isOk()
                .expectBody(Appended.class)
                .returnResult()
                .getResponseBody();
    }
}
