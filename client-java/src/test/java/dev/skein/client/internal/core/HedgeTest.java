package dev.skein.client.internal.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.PublishOptions;
import dev.skein.client.SkeinException;
import dev.skein.proto.client.v1.Publish;
import dev.skein.proto.error.v1.Reason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class HedgeTest extends PublishDeskScenario {
    private final ScriptedLink standby = new ScriptedLink("b:1", null);

    @Test
    void copiesUnansweredAndLaterPublishesUntilItEnds() {
        start();
        publish(1, 2);
        desk.hedge(standby::send);
        publish(1);
        desk.endHedge();
        publish(1);

        assertEquals(List.of(1L, 2L, 4L), sequences(standby.takePublishes()));
        assertEquals(List.of(1L, 2L, 4L, 5L), sequences(link.takePublishes()));
    }

    @Test
    void theFirstReceiptCounts() {
        start();
        PublishResult.Several result = publish(1).get(0);
        desk.hedge(standby::send);
        accept(standby.takePublishes().get(0), false);
        accept(link.takePublishes().get(0), true);

        assertFalse(result.getNow(null).get(0).duplicate());
        assertEquals(0, counters.messagesUnanswered.get());
    }

    @Test
    void aRefusalOfTheOriginalLeavesTheOutcomeUnknown() {
        start();
        PublishResult.Several result = publish(1).get(0);
        desk.hedge(standby::send);
        refuse(link.takePublishes().get(0), Reason.REASON_PERMISSION_DENIED, Map.of());

        Throwable cause = assertThrows(CompletionException.class, () -> result.getNow(null))
                .getCause();
        assertTrue(((SkeinException) cause).outcomeUnknown());
    }

    @Test
    void doesNotCopyWhatWillBeNumberedAgain() {
        start();
        publish(1, 1);
        List<Publish> sent = link.takePublishes();
        refuse(sent.get(0), Reason.REASON_PERMISSION_DENIED, Map.of());
        desk.hedge(standby::send);

        assertEquals(List.of(), standby.takePublishes());
    }

    @Test
    void doesNotCopyALargeUpload() {
        start();
        var _ = publish("room", "x".repeat(20_000), 1, PublishOptions.defaults());
        endTurn();
        desk.hedge(standby::send);

        assertFalse(desk.mayHedge());
        assertEquals(List.of(), standby.takePublishes());
    }
}
