package dev.skein.cli.options;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Corrects for what the JVM and the shell do to arguments. */
public final class Arguments {

    private static final char REPLACEMENT = '\ufffd';

    private Arguments() {}

    /**
     * Refuses an argument in which the JVM has replaced bytes that the locale could not decode. The message gives the
     * position and not the value, which may be a secret.
     */
    public static void checkDecoded(String[] arguments) {
        String charset = System.getProperty("sun.jnu.encoding", "unknown");
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].indexOf(REPLACEMENT) >= 0 && !(charset.equals("UTF-8") && wasGivenAsUtf8(arguments[i]))) {
                throw new IllegalArgumentException("argument " + (i + 1) + ": cannot be decoded in the locale's"
                        + " character set, " + charset + " (expected: UTF-8 text and a UTF-8 locale such as"
                        + " LC_ALL=C.UTF-8; publish other bytes from standard input or with --file)");
            }
        }
    }

    /** A path with a leading {@code ~/} expanded, which shells leave alone in {@code --option=~/file}. */
    public static Path path(String text) {
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home", "~"));
        return text.startsWith("~/") && !Files.exists(Path.of(text)) ? Path.of(home, text.substring(2)) : Path.of(text);
    }

    /** Whether the replacement character was really typed. Only Linux can tell. */
    private static boolean wasGivenAsUtf8(String argument) {
        try {
            String given = new String(Files.readAllBytes(Path.of("/proc/self/cmdline")), StandardCharsets.ISO_8859_1);
            String encoded = new String(argument.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
            return given.contains('\0' + encoded + '\0');
        } catch (IOException notLinux) {
            return false;
        }
    }
}
