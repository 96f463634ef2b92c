package dev.skein.replication.erasure;

/**
 * The result of a piece of erasure work.
 *
 * @param pending why the work is not finished, for people; empty when it is
 * @param ready whether the next piece can follow at once
 */
record Step(String pending, boolean ready) {

    static final Step DONE = new Step("", true);

    static Step working(String pending) {
        return new Step(pending, true);
    }

    static Step waiting(String pending) {
        return new Step(pending, false);
    }

    boolean isDone() {
        return pending.isEmpty();
    }
}
