package dev.skein.server.access.keys;

import dev.skein.core.Checks;
import dev.skein.core.text.TextFiles;
import dev.skein.server.config.Secret;
import java.io.IOException;
import java.nio.file.Path;

/** Reads secrets and the other small files of {@code node.access}. */
public final class SecretFiles {

    private static final int FILE_BYTES_MAX = 64 << 10;

    private SecretFiles() {}

    /** The value of a secret. Spaces and line ends around a file's line are not part of it. */
    public static String value(String option, Secret secret) throws AccessFileException {
        if (secret instanceof Secret.Inline inline) {
            return inline.value();
        }
        Path file = ((Secret.InFile) secret).file();
        String value = read(option, file, FILE_BYTES_MAX).strip();
        if (value.isEmpty()
                || value.length() > Secret.LENGTH_MAX
                || value.lines().count() > 1) {
            throw new AccessFileException(
                    Checks.text(option, file, "a file with one line of 1 to " + Secret.LENGTH_MAX + " characters"),
                    null);
        }
        return value;
    }

    public static String read(String option, Path file, int bytesMax) throws AccessFileException {
        try {
            return TextFiles.read(file, bytesMax);
        } catch (IOException unreadable) {
            throw new AccessFileException(option + ": " + unreadable.getMessage(), unreadable);
        }
    }
}
