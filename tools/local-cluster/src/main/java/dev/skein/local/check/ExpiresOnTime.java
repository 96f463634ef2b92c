package dev.skein.local.check;

import dev.skein.local.history.Mark;
import dev.skein.local.history.Publish;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Every serial of an EXPIRED gap is a message with a time to live, and that time has passed since the message was sent.
 * The message's own time plays no part, because it may be wrong. Early expiry is excused only by a clock fault.
 */
final class ExpiresOnTime implements Checker {

    private final List<Trouble> clockFaults;

    ExpiresOnTime(List<Trouble> clockFaults) {
        this.clockFaults = List.copyOf(clockFaults);
    }

    @Override
    public Verdict check(Ledger ledger) {
        Finding finding = new Finding(Promise.EXPIRES_ON_TIME, "messages reported as expired");
        Map<Long, Long> timesToLive = ledger.history().timesToLive();
        ledger.history().marks(mark -> {
            if (mark.kind() == Mark.Kind.EXPIRED) {
                // One serial past the channel's end is enough to report a gap that is too long.
                long last = Math.min(mark.last(), Math.max(mark.first(), ledger.last(mark.channel()) + 1L));
                for (long serial = mark.first(); serial <= last; serial++) {
                    look(ledger, mark, serial, timesToLive, finding);
                }
            }
        });
        return finding.verdict();
    }

    private void look(Ledger ledger, Mark mark, long serial, Map<Long, Long> timesToLive, Finding finding) {
        finding.looked();
        long id = ledger.idAt(mark.channel(), serial);
        Long timeToLive = timesToLive.get(id);
        String reported = ledger.sources().get(mark.source()) + " was told that " + ledger.place(mark.channel(), serial)
                + " had expired";
        if (timeToLive == null) {
            finding.broken("%s (expected: a message with a time to live there)", reported);
            return;
        }
        Publish publish = ledger.history().publish((int) id);
        long age = TimeUnit.NANOSECONDS.toMillis(mark.nanos() - publish.invokedNanos());
        if (age < timeToLive - MessageTimes.TOLERANCE_MILLIS
                && !Trouble.anyBetween(clockFaults, publish.invokedNanos(), mark.nanos())) {
            finding.broken("%s %d ms after it was sent (expected: at least %d)", reported, age, timeToLive);
        }
    }
}
