package dev.skein.systemtests.faults.browsers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Builds the checkout's client-js in a directory of its own, so that runs do not share files. */
public final class ClientJs {

    private static final int MINUTES_MAX = 5;
    private static final List<String> SOURCES =
            List.of("package.json", "package-lock.json", "tsconfig.json", "src", "test");

    private ClientJs() {}

    /** Returns the directory. */
    public static Path build(Path directory) throws IOException, InterruptedException {
        install("client-js", SOURCES, directory);
        run(directory, "npm", "run", "build");
        return directory;
    }

    /** Copies the files of one of the checkout's npm packages, and installs its dependencies. */
    public static void install(String name, List<String> sources, Path directory)
            throws IOException, InterruptedException {
        // Tests run in their module's directory.
        Path checkout = Path.of(System.getenv().getOrDefault("SKEIN_ROOT", "../.."), name);
        for (String source : sources) {
            try (Stream<Path> files = Files.walk(checkout.resolve(source))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Path copy = directory.resolve(checkout.relativize(file));
                    Files.createDirectories(copy.resolveSibling(""));
                    Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
        run(directory, "npm", "ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund");
    }

    /** Returns a command's output, or throws it if the command fails. */
    public static String run(Path directory, String... command) throws IOException, InterruptedException {
        Path log = directory.resolve("command.log");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IOException(command[0] + " " + command[1] + " failed: " + Files.readString(log));
            }
            return Files.readString(log);
        } finally {
            process.destroyForcibly();
        }
    }
}
