package dev.skein.server.messaging.publish;

/** Identifies one {@link Publisher} to the links that forward its sections. Thread-safe. */
final class Sender {
    private volatile boolean left;

    /** Its session has ended, so nobody waits for its sections. */
    void leave() {
        left = true;
    }

    boolean hasLeft() {
        return left;
    }
}
