package dev.skein.client.internal.core;

import java.util.function.Consumer;

/**
 * Copies of unanswered publishes, sent through a standby while the attached node is silent. The first receipt from
 * either stream counts, and producer sequences keep the other from taking effect. Owned by the loop.
 */
final class Hedge {

    /** With more than this unanswered, silence is more likely a slow link or an overload, which copies make worse. */
    static final long UNANSWERED_BYTES_MAX = 16 << 10;

    private static final long COPIED_BYTES_MAX = 64 << 10;

    private final Consumer<SectionFrame> standby;
    private long bytes;

    Hedge(Consumer<SectionFrame> standby) {
        this.standby = standby;
    }

    /** Call it in the order in which the attempts were sent. */
    void copy(Attempt attempt, long nowNanos) {
        bytes += attempt.bytes();
        if (bytes <= COPIED_BYTES_MAX && keepsItsSequences(attempt)) {
            // A refusal by the attached node no longer proves that they failed.
            attempt.publishes.forEach(publish -> publish.maybeTaken = true);
            standby.accept(SectionFrame.of(attempt, attempt.serverTryMillis(nowNanos)));
        }
    }

    /** Behind a refusal, publishes are numbered again, and a late copy could take another one's sequence. */
    private static boolean keepsItsSequences(Attempt attempt) {
        return attempt.isPresent()
                && !attempt.lane.isRewinding()
                && attempt.publishes.stream().noneMatch(each -> each.settled);
    }
}
