package dev.skein.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The built archive, unpacked into a path with a space and made read-only. Commands reach it through a symbolic link,
 * and have their own home and temporary directories.
 *
 * @param root holds everything
 * @param home the archive's top directory
 */
record Installation(Path root, Path home) {

    static final String VERSION = System.getProperty("skein.version");
    static final Path ARCHIVE = Path.of(System.getProperty("skein.archive", "target/skein-" + VERSION + ".tar.gz"))
            .toAbsolutePath();

    static Installation unpack(Path root) throws IOException {
        return unpack(root, ARCHIVE);
    }

    static Installation unpack(Path root, Path archive) throws IOException {
        String name = ARCHIVE.getFileName().toString().replace(".tar.gz", "");
        Installation installation = new Installation(root, root.resolve("my apps/" + name));
        for (String directory : List.of("my apps", "bin", "user", "tmp", "work")) {
            Files.createDirectories(root.resolve(directory));
        }
        Shell unpacked = installation.start("cd ../'my apps' && tar -xzf '" + archive + "' && chmod -R a-w skein-*");
        assertEquals(0, unpacked.waitForExit(), unpacked.output());
        Files.createSymbolicLink(root.resolve("bin/skein"), Path.of("../my apps", name, "bin/skein"));
        return installation;
    }

    /** Starts a bash script in the working directory, with {@code skein} on the path. */
    Shell start(String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script).directory(work().toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("SKEIN_") || name.startsWith("XDG_"));
        environment.keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
        environment.put("PATH", root.resolve("bin") + ":" + environment.get("PATH"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        // npm keeps the user's registry settings and cache.
        environment.putIfAbsent("npm_config_userconfig", System.getProperty("user.home") + "/.npmrc");
        environment.putIfAbsent("npm_config_cache", System.getProperty("user.home") + "/.npm");
        environment.put("HOME", root.resolve("user").toString());
        environment.put("TMPDIR", temporary().toString());
        // Otherwise a background process would outlive the test.
        environment.put("SKEIN_CACHE", "off");
        environment.put("ARCHIVE", ARCHIVE.toString());
        environment.put("INSTALLATION", home.toString());
        return Shell.start(builder, Files.createTempFile(root, "output", ".txt"));
    }

    /** Runs a script to its end, and returns what it printed. */
    String run(int expectedExitCode, String script) throws IOException {
        try (Shell shell = start(script)) {
            assertEquals(expectedExitCode, shell.waitForExit(), () -> script + "\n" + shell.output());
            return shell.output();
        }
    }

    Path work() {
        return root.resolve("work");
    }

    Path temporary() {
        return root.resolve("tmp");
    }

    static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
