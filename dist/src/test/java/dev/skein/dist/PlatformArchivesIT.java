package dev.skein.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.local.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class PlatformArchivesIT {
    private static final long BYTES_MAX = 70_000_000;

    @ParameterizedTest
    @CsvSource({
        "linux-x86_64, Linux amd64",
        "linux-aarch64, Linux aarch64",
        "macos-x86_64, Mac OS X x86_64",
        "macos-aarch64, Mac OS X aarch64"
    })
    void anArchiveHasOnlyItsOwnNativeLibrariesAndRunsThere(String platform, String machine, @TempDir Path root)
            throws IOException {
        String name = Installation.ARCHIVE.getFileName().toString().replace(".tar.gz", "-" + platform + ".tar.gz");
        Path archive = Installation.ARCHIVE.resolveSibling("platforms").resolve(name);
        Installation installation = Installation.unpack(root, archive);

        assertTrue(Files.size(archive) <= BYTES_MAX, name + ": " + Files.size(archive));
        assertEquals(
                Installation.names(Path.of("target/skein/lib")),
                Installation.names(installation.home().resolve("lib")));
        assertTrue(Files.isExecutable(installation.home().resolve("share/examples/chat/run")));
        assertEquals(1, nativeLibraries(installation, "rocksdbjni"));
        assertEquals(1, nativeLibraries(installation, "zstd-jni"));
        if (machine.equals(System.getProperty("os.name") + " " + System.getProperty("os.arch"))) {
            int port = Ports.free(4).get(1);
            try (Shell node = installation.start("exec skein dev --port " + port)) {
                node.awaitOutput("Skein is ready");
                installation.run(0, "skein publish room hello --endpoints 127.0.0.1:" + port);
            }
        }
    }

    private static long nativeLibraries(Installation installation, String library) throws IOException {
        Path lib = installation.home().resolve("lib");
        String jar = Installation.names(lib).stream()
                .filter(file -> file.startsWith(library))
                .findFirst()
                .orElseThrow();
        try (ZipFile entries = new ZipFile(lib.resolve(jar).toFile())) {
            return entries.stream()
                    .map(ZipEntry::getName)
                    .filter(entry -> entry.contains("lib" + library))
                    .count();
        }
    }
}
