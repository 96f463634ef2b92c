package dev.skein.benchmarks.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConsumerAcksTest {
    @Test
    void anAcknowledgementWithAnUnknownOutcomeCountsOnceAllAreAnsweredAndTheGroupHasNoLag() {
        ConsumerAcks acks = new ConsumerAcks();
        CompletableFuture<Void> open = new CompletableFuture<>();
        acks.add(CompletableFuture.failedFuture(new IOException("the stream ended before the confirmation")));
        acks.add(open);
        assertEquals(0, acks.confirmed(() -> true));

        open.complete(null);

        assertEquals(1, acks.confirmed(() -> false));
        assertEquals(2, acks.confirmed(() -> true));
    }
}
