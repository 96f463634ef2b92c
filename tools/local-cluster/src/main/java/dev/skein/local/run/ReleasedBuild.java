package dev.skein.local.run;

import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.FileTree;
import dev.skein.local.process.Progress;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A built source tree of an earlier release.
 *
 * @param root the tree's top directory
 */
public record ReleasedBuild(Path root) {

    /** The release that upgrades start from by default. */
    public static final String LATEST = "17151afb";

    /** Every release, oldest first, as help texts list them. */
    public static final String ALL = "9a387c4, c790b26f, 2b80de5f, " + LATEST;

    private static final long PROGRESS_SECONDS = 15;
    private static final String MODULE = "system-tests";

    /** A tree that is already built. */
    public static ReleasedBuild at(Path root) {
        ReleasedBuild build = new ReleasedBuild(root.toAbsolutePath().normalize());
        Checks.check(
                Files.isDirectory(build.libraries()),
                "released-build",
                root,
                "a source tree in which mvn -DskipTests package has run");
        return build;
    }

    /** Exports a release from the repository's history into {@code .skein/releases} and builds it, once. */
    public static ReleasedBuild fromHistory(Path repository, String commit, Progress progress)
            throws IOException, InterruptedException {
        Checks.check(List.of(ALL.split(", ")).contains(commit), "release", commit, "one of " + ALL);
        Path releases = Files.createDirectories(repository.toAbsolutePath().resolve(Path.of(".skein", "releases")));
        Path root = releases.resolve(commit);
        Path built = root.resolve(".built");
        try (FileChannel lock =
                FileChannel.open(releases.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // Two runs must not build into the same directory. Closing the channel releases the lock.
            lock.lock();
            if (!Files.exists(built)) {
                build(repository, commit, root, progress);
                Files.createFile(built);
            }
        }
        return at(root);
    }

    private static void build(Path repository, String commit, Path root, Progress progress)
            throws IOException, InterruptedException {
        FileTree.delete(root);
        Files.createDirectories(root);
        Path log = root.resolve("build.log");
        String archive = root.resolve("source.tar").toString();
        if (!run(List.of("git", "archive", "--output=" + archive, commit), repository, log, progress)) {
            throw new IOException("commit " + commit + " is not in the git history of " + repository
                    + " (expected: a full clone; run git fetch --unshallow, or pass --released-build DIR)");
        }
        progress.say("building release " + commit + " in " + root + "; this is needed once");
        List<String> maven =
                List.of("mvn", "-B", "-DskipTests", "-Dspotless.check.skip", "-pl", MODULE, "-am", "package");
        if (!run(List.of("tar", "-xf", archive), root, log, progress) || !run(maven, root, log, progress)) {
            throw new IOException("release " + commit + " did not build; see " + log);
        }
    }

    private static boolean run(List<String> command, Path directory, Path log, Progress progress)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        try {
            while (!process.waitFor(PROGRESS_SECONDS, TimeUnit.SECONDS)) {
                progress.say("  " + command.get(0) + " is still running; its output is in " + log);
            }
            return process.exitValue() == 0;
        } finally {
            process.destroy();
        }
    }

    /** The release's server and client jars, and their dependencies. */
    public List<Path> jars() throws IOException {
        try (Stream<Path> files = Files.list(libraries())) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        }
    }

    /** The class path of a server. */
    public String classPath() throws IOException {
        return jars().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    /** The highest feature level of the release, which is that of a cluster while one of its nodes runs it. */
    public int featureLevel() throws IOException {
        try (var loader = new URLClassLoader(urls().toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            return loader.loadClass(FeatureLevel.class.getName())
                    .getField("SUPPORTED")
                    .getInt(null);
        } catch (ClassNotFoundException firstRelease) {
            return FeatureLevel.INITIAL;
        } catch (ReflectiveOperationException failed) {
            throw new IOException("the feature level of " + root + " cannot be read", failed);
        }
    }

    public List<URL> urls() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars()) {
            urls.add(jar.toUri().toURL());
        }
        return urls;
    }

    private Path libraries() {
        return root.resolve(Path.of(MODULE, "target", "lib"));
    }
}
