package dev.skein.client.internal.consumer;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One request about a lease.
 *
 * @param lease what it concerns
 * @param kind what it asks for
 * @param delay of a rejection; null for the group's backoff
 * @param reason of a rejection
 * @param result completes with the server's response
 */
record Settlement(Lease lease, Kind kind, @Nullable Duration delay, String reason, CompletableFuture<Void> result) {
    enum Kind {
        ACKNOWLEDGE,
        REJECT,
        RELEASE,
        EXTEND
    }

    static Settlement of(Lease lease, Kind kind) {
        return new Settlement(lease, kind, null, "", new CompletableFuture<>());
    }

    /** Whether the message returns to the group. In an ordered group, the later ones of its channel return too. */
    boolean returnsMessage() {
        return kind == Kind.REJECT || kind == Kind.RELEASE;
    }
}
