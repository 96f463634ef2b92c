package dev.skein.local.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.local.history.Client;
import dev.skein.local.history.History;
import dev.skein.local.history.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangesHoldTest {

    private final History history = new History();
    private final List<Trouble> change = List.of(new Trouble("change", 100, 200, true));

    @Test
    void acceptsFailuresOutsideAChangeAndOfClientsThatFailByDesign() {
        history.acknowledged(publish("chat", 150), 1, 1, false, 160);
        history.ended(publish("chat", 10), Outcome.FAILED, 20);
        history.ended(publish("race", 150), Outcome.FAILED, 160);
        history.ended(publish("impatient", 150), Outcome.UNKNOWN, 160);

        assertEquals("kept", ChangesHold.noPublishFails(history, change).word());
    }

    @Test
    void findsEveryPublishThatAChangeLeftWithoutAReceipt() {
        history.ended(publish("chat", 90), Outcome.FAILED, 110);
        history.ended(publish("probe", 190), Outcome.UNKNOWN, 300);
        publish("chat", 150);

        assertEquals(3, ChangesHold.noPublishFails(history, change).violations());
    }

    @Test
    void namesTheMeasurementsThatExceedTheirLimits() {
        Verdict verdict = ChangesHold.targetsMet(List.of(
                new Target("moves", 5, 4.4), new Target("spread", 1, 1), new Target("s", 9, Double.POSITIVE_INFINITY)));

        assertEquals(List.of("moves: 5 (expected: at most 4.4)"), verdict.examples());
    }

    private int publish(String role, long nanos) {
        return history.invoked(history.addClient(new Client(role, "us")), history.channel("default:room"), nanos);
    }
}
