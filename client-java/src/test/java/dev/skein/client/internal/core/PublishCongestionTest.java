package dev.skein.client.internal.core;

import static dev.skein.client.internal.core.PublishLane.CONGESTED_ATTEMPTS_MAX;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.client.PublishOptions;
import dev.skein.proto.client.v1.Publish;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A lane sends fewer and larger sections to nodes whose responses queue up. */
class PublishCongestionTest extends PublishDeskScenario {

    private static final Duration PROMPT = Duration.ofMillis(5);
    private static final Duration LATE = Duration.ofSeconds(2);

    @BeforeEach
    void measureTheRoundTrip() {
        start();
        respondAfter(PROMPT);
    }

    @Test
    void afterALateResponseSmallPublishesShareASectionInOrder() {
        respondAfter(LATE);
        List<Publish> sent = publishFive();
        assertEquals(List.of("m00", "m10"), texts(sent));

        clock.advance(LATE);
        accept(sent.get(0), false);

        assertEquals(List.of("m20", "m30", "m40"), texts(onlyOne(link.takePublishes())));
    }

    @Test
    void onePromptResponseEndsTheCongestion() {
        respondAfter(LATE);
        respondAfter(PROMPT);

        assertEquals(5, publishFive().size());
    }

    @Test
    void aLeaderThatMovedToAnotherContinentIsNoCongestion() {
        respondAfter(Duration.ofMillis(430));

        assertEquals(5, publishFive().size());
    }

    @Test
    void largeSectionsAreNotHeldBack() {
        respondAfter(LATE);
        for (int i = 0; i < 5; i++) {
            var _ = publish("room", "x".repeat(WaitingLine.GATHERED_BYTES), 1, PublishOptions.defaults());
            endTurn();
        }

        assertEquals(5, link.takePublishes().size());
    }

    @Test
    void aSessionAfterAnOutageStartsCongested() {
        reattachAfter(LATE);

        assertEquals(CONGESTED_ATTEMPTS_MAX, publishFive().size());
    }

    @Test
    void aQuickMoveToAnotherNodeDoesNot() {
        respondAfter(LATE);
        reattachAfter(PROMPT);

        assertEquals(5, publishFive().size());
    }

    private void respondAfter(Duration delay) {
        publishTogether(1);
        clock.advance(delay);
        accept(onlyOne(link.takePublishes()), false);
    }

    private void reattachAfter(Duration outage) {
        desk.detached();
        clock.advance(outage);
        attach();
    }

    private List<Publish> publishFive() {
        publish(1, 1, 1, 1, 1);
        return link.takePublishes();
    }
}
