package dev.skein.local.process;

import java.util.Locale;

/** Told what happens while a long step runs. */
@FunctionalInterface
public interface Progress {

    /** One line, without its end. */
    void say(String line);

    /** Prints each line to standard error, behind the seconds since this call. */
    static Progress timed() {
        long start = System.nanoTime();
        return line -> System.err.printf(Locale.ROOT, "%7.1f s  %s%n", (System.nanoTime() - start) / 1e9, line);
    }

    /** Nobody listens. */
    static Progress silent() {
        return line -> {};
    }
}
