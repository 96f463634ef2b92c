package dev.skein.server.config;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import java.io.File;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves a configured path. A relative one starts at the working directory. */
final class ConfigPaths {

    private static final Logger log = LoggerFactory.getLogger(ConfigPaths.class);

    private ConfigPaths() {}

    /** @throws IllegalArgumentException with a message that starts with the key */
    static Path resolve(String key, String written, Variables variables, String expected) {
        String expanded;
        try {
            expanded = variables.expandPath(key, written.strip());
        } catch (IllegalArgumentException refused) {
            if (!holdsData(written)) {
                throw refused;
            }
            expanded = "";
        }
        // Earlier releases took every path literally. A node that stored data there must not start empty elsewhere.
        if (!expanded.equals(written) && holdsData(written)) {
            log.warn(
                    "{}: '{}' exists under that literal name and is used without expansion. To use the expanded path,"
                            + " stop the node and move it there.",
                    key,
                    Printable.escape(written));
            expanded = written;
        }
        if (expanded.isBlank()) {
            throw new IllegalArgumentException(Checks.text(key, "empty", expected));
        }
        try {
            return Path.of(expanded).toAbsolutePath().normalize();
        } catch (InvalidPathException invalid) {
            throw new IllegalArgumentException(
                    Checks.text(key, Printable.excerpt(written), expected + " whose name the locale can encode"),
                    invalid);
        }
    }

    private static boolean holdsData(String path) {
        File file = new File(path);
        String[] entries = file.list();
        return entries == null ? file.isFile() : entries.length > 0;
    }
}
