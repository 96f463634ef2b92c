package dev.skein.compatibility.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * The projects in {@code tests/compatibility/applications}, resolved by Maven against the client's packaged jar and pom.
 *
 * <p>Nothing is installed in the user's local repository. Maven gets a private one, which has its own {@code dev/skein}
 * and links to the user's for everything else, so that downloads are still cached.
 */
final class ExampleApplications {

    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path SOURCES = Path.of("applications").toAbsolutePath();
    private static final List<String> NAMES = List.of("spring-boot-3", "other-versions");
    private static final String BUILD_CLASSPATH =
            "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath";

    private final Path work;

    private ExampleApplications(Path work) {
        this.work = work;
    }

    /** The client's jar, or the one with a classifier such as {@code -sources}. */
    static Path packaged(String classifier) throws IOException {
        return ROOT.resolve("client-java/target/skein-client-" + version() + classifier + ".jar");
    }

    static ExampleApplications build(Path work) throws IOException, InterruptedException {
        Path repository = privateRepository(work.resolve("repository"));
        Files.copy(SOURCES.resolve("pom.xml"), work.resolve("pom.xml"));
        for (String name : NAMES) {
            Files.copy(
                    SOURCES.resolve(name + "/pom.xml"),
                    Files.createDirectory(work.resolve(name)).resolve("pom.xml"));
        }
        run(
                work,
                List.of(
                        "mvn",
                        "-B",
                        "-q",
                        "-Dmaven.repo.local=" + repository,
                        "-Dskein.version=" + version(),
                        "-Dmdep.outputFile=classpath",
                        BUILD_CLASSPATH));
        ExampleApplications applications = new ExampleApplications(work);
        for (String name : NAMES) {
            applications.compile(name);
        }
        return applications;
    }

    Path classes(String name) {
        return work.resolve(name + "/classes");
    }

    List<Path> libraries(String name) throws IOException {
        return Stream.of(resolved(name).split(File.pathSeparator)).map(Path::of).toList();
    }

    String classPath(String name) throws IOException {
        return classes(name) + File.pathSeparator + resolved(name);
    }

    /** Runs a command to its successful end, and returns its output. */
    static String run(Path directory, List<String> command) throws IOException, InterruptedException {
        Path log = Files.createTempFile(directory, "output", ".log");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean ended = process.waitFor(5, TimeUnit.MINUTES);
            String output = Files.readString(log);
            assertTrue(ended && process.exitValue() == 0, output);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

    private String resolved(String name) throws IOException {
        return Files.readString(work.resolve(name + "/classpath")).strip();
    }

    private void compile(String name) throws IOException {
        int status = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-proc:none",
                        "-d",
                        classes(name).toString(),
                        "-cp",
                        resolved(name),
                        SOURCES.resolve("Conversation.java").toString(),
                        SOURCES.resolve(name + "/Application.java").toString());
        assertEquals(0, status, "javac's exit status for " + name);
    }

    private static Path privateRepository(Path repository) throws IOException {
        // The test runner sets this property.
        Path shared =
                Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));
        linkAllBut("dev", shared, repository);
        linkAllBut("skein", shared.resolve("dev"), repository.resolve("dev"));
        install(repository, "skein-parent", ".pom", ROOT.resolve("pom.xml"));
        install(repository, "skein-client", ".pom", ROOT.resolve("client-java/dependency-reduced-pom.xml"));
        install(repository, "skein-client", ".jar", packaged(""));
        return repository;
    }

    private static void linkAllBut(String name, Path from, Path to) throws IOException {
        Files.createDirectories(to);
        if (!Files.isDirectory(from)) {
            return;
        }
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.filter(each -> !each.endsWith(name)).toList()) {
                Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
            }
        }
    }

    private static void install(Path repository, String artifact, String extension, Path file) throws IOException {
        Path directory = Files.createDirectories(repository.resolve("dev/skein/" + artifact + "/" + version()));
        Files.copy(file, directory.resolve(artifact + "-" + version() + extension));
    }

    private static String version() throws IOException {
        Properties built = new Properties();
        try (Reader file = Files.newBufferedReader(ROOT.resolve("client-java/target/maven-archiver/pom.properties"))) {
            built.load(file);
        }
        return built.getProperty("version");
    }
}
