package dev.skein.local.check;

import dev.skein.local.history.History;
import dev.skein.local.history.Publish;
import dev.skein.local.history.Sighting;
import java.util.List;

/**
 * The stored time of an acknowledged message is not before its send and not after its acknowledgement. Nodes and
 * clients share one machine's clock. Messages in flight during a clock fault are exempt.
 */
final class MessageTimes implements Checker {

    /** Covers rounding and small steps of the machine's own clock. */
    static final long TOLERANCE_MILLIS = 250;

    private final List<Trouble> clockFaults;

    MessageTimes(List<Trouble> clockFaults) {
        this.clockFaults = List.copyOf(clockFaults);
    }

    @Override
    public Verdict check(Ledger ledger) {
        Finding finding = new Finding(Promise.MESSAGE_TIMES, "acknowledged messages");
        ledger.history().publishes(publish -> {
            if (publish.isAcknowledged()
                    && !Trouble.anyBetween(clockFaults, publish.invokedNanos(), publish.returnedNanos())) {
                look(ledger, publish, finding);
            }
        });
        return finding.verdict();
    }

    private static void look(Ledger ledger, Publish publish, Finding finding) {
        Sighting stored = ledger.stored(publish.channel(), publish.serial());
        if (stored == null || stored.crc() != publish.crc()) {
            // AckedNotLost reports this.
            return;
        }
        finding.looked();
        History history = ledger.history();
        long early = history.wallMillis(publish.invokedNanos()) - stored.timeMillis();
        long late = stored.timeMillis() - history.wallMillis(publish.returnedNanos());
        if (Math.max(early, late) > TOLERANCE_MILLIS) {
            finding.broken(
                    "%s is stamped %d ms %s (expected: at most %d)",
                    ledger.place(publish.channel(), publish.serial()),
                    Math.max(early, late),
                    early > late ? "before it was sent" : "after it was acknowledged",
                    TOLERANCE_MILLIS);
        }
    }
}
