package dev.skein.systemtests.faults.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.local.process.Progress;
import dev.skein.systemtests.faults.soak.Findings.Rule;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The checks of the soak run can fail. */
class SoakChecksTest {
    private final Findings findings = new Findings(Progress.silent());
    private final Ledger ledger = new Ledger(findings, Duration.ofHours(1));
    private final Ledger.Reader reader = ledger.reader("reader", Rule.DELIVERED);
    private final Ledger.Sent first = ledger.sending("ann", "room", "one", null);
    private final Ledger.Sent second = ledger.sending("ann", "room", "two", null);

    @Test
    void aDeletedMessageMayBeMissed() {
        ledger.acknowledged(first, 1, Instant.now());
        store(second, 2);
        assertFalse(ledger.isSettled());
        ledger.deleting(first);
        assertViolated();
    }

    @Test
    void aMissedMessageIsFound() {
        ledger.acknowledged(first, 1, Instant.now());
        store(second, 2);
        assertViolated("G5");
    }

    @Test
    void aDuplicateIsFound() {
        store(first, 1);
        store(first, 2);
        store(second, 3);
        assertViolated("G3");
    }

    @Test
    void aReorderingIsFound() {
        store(second, 1);
        store(first, 2);
        assertViolated("G4");
    }

    @Test
    void aReusedSerialIsFound() {
        store(first, 1);
        store(second, 1);
        assertViolated("G2", "G4", "G5");
    }

    @Test
    void aLostOrAlteredHistoryIsFound() {
        store(first, 1);
        store(second, 2);
        ledger.audit(
                Rule.KEPT,
                "room",
                Map.of(2L, second.payload().put("text", "2").toString()),
                System.currentTimeMillis() + 1,
                first.sentMillis);
        assertViolated("G1", "G6");
    }

    @Test
    void aLeakIsFoundAlthoughRestartsHideItButWarmUpAndSpikesAreNone() {
        assertTrue(plot(minute -> 50 + minute % 40).grows());
        assertFalse(plot(minute -> minute % 10 == 5 ? 500 : 50 + Math.min(minute % 40, 8))
                .grows());
    }

    private static Plot plot(IntToDoubleFunction value) {
        return new Plot(
                "heap",
                0,
                IntStream.range(0, 130)
                        .mapToObj(minute -> new Plot.Sample("node", minute / 40, minute, value.applyAsDouble(minute)))
                        .toList());
    }

    private void store(Ledger.Sent message, long serial) {
        ledger.acknowledged(message, serial, Instant.now());
        ledger.received(reader, "room", serial, message.payload().toString());
    }

    private void assertViolated(String... guarantees) {
        ledger.finish();
        assertEquals(
                List.of(guarantees),
                findings.results().stream()
                        .filter(result -> result.violations() > 0)
                        .map(Findings.Result::guarantee)
                        .toList());
    }
}
