package dev.skein.local.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The flags of {@code skein server} that save processor time in a small JVM too. */
public final class JvmTuning {

    private static final String NO_LEAK_DETECTION = "-Dio.netty.leakDetection.level=disabled";
    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    private JvmTuning() {}

    /** The flags for this machine. */
    public static List<String> flags() {
        return flags(HUGE_PAGES);
    }

    /** Huge pages are requested only where Linux gives them on request; elsewhere the JVM would warn or refuse. */
    static List<String> flags(Path hugePagesMode) {
        try {
            if (Files.readString(hugePagesMode).contains("[madvise]")) {
                return List.of(NO_LEAK_DETECTION, "-XX:+UseTransparentHugePages");
            }
            return List.of(NO_LEAK_DETECTION);
        } catch (IOException notLinux) {
            return List.of(NO_LEAK_DETECTION);
        }
    }
}
