package dev.skein.local.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.local.history.Client;
import dev.skein.local.history.History;
import dev.skein.local.history.Outcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class BacklogTest {

    private long delivered;
    private final History history = new History();
    private final Backlog backlog = new Backlog(history, channel -> delivered);

    @Test
    void aMessageWaitsUntilItIsAcknowledgedAndDelivered() {
        int id = publish("probe", "eu");
        assertEquals(Duration.ofNanos(10), backlog.age(10));

        acknowledge(id, 1);
        assertEquals(Duration.ofNanos(20), backlog.age(20));

        delivered = 1;
        assertEquals(Duration.ZERO, backlog.age(30));
    }

    @Test
    void failuresAndDeliberatelyDroppedResponsesAreNoBacklog() {
        history.ended(publish("chat", "eu"), Outcome.FAILED, 1);
        publish("cut-off", "us");

        assertEquals(Duration.ZERO, backlog.age(10));
    }

    @Test
    void onlyANewProbeThatIsDeliveredShowsThatTrafficResumed() {
        acknowledge(publish("probe", "us"), 1);
        delivered = 1;
        int first = history.publishCount();
        history.ended(publish("probe", "us"), Outcome.UNKNOWN, 1);
        acknowledge(publish("probe", "eu"), 2);
        assertEquals(List.of("from eu on room", "from us on room"), stalledSince(first));

        delivered = 2;
        assertEquals(List.of("from us on room"), stalledSince(first));
    }

    private List<String> stalledSince(int id) {
        return backlog.stalledSince(id, List.of("us", "eu"), List.of("room"));
    }

    private int publish(String role, String region) {
        return history.invoked(history.addClient(new Client(role, region)), history.channel("room"), 0);
    }

    private void acknowledge(int id, long serial) {
        history.acknowledged(id, 1, serial, false, 1);
    }
}
