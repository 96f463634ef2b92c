package dev.skein.core;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** The release that this process runs, as the build recorded it in this module's jar. */
public final class SoftwareVersion {

    private static final String RESOURCE = "/META-INF/maven/dev.skein/skein-core/pom.properties";

    /** The version of a process that runs from class directories. */
    private static final String UNPACKAGED = "development";

    private SoftwareVersion() {}

    public static String get() {
        Properties build = new Properties();
        try (InputStream in = SoftwareVersion.class.getResourceAsStream(RESOURCE)) {
            if (in != null) {
                build.load(in);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(RESOURCE, unreadable);
        }
        return build.getProperty("version", UNPACKAGED);
    }
}
