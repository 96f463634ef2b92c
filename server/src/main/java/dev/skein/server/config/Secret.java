package dev.skein.server.config;

import java.nio.file.Path;

/** A secret that the configuration holds itself or takes from a file. */
public sealed interface Secret {

    /** The longest secret, in characters. */
    int LENGTH_MAX = 4_096;

    /** A value in the configuration, usually from an environment variable. */
    record Inline(String value) implements Secret {

        @Override
        public String toString() {
            return "(not shown)";
        }
    }

    /** A file with one line. */
    record InFile(Path file) implements Secret {}

    static boolean isSecret(String text) {
        return !text.isBlank() && text.length() <= Secret.LENGTH_MAX;
    }
}
