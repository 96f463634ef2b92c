package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.core.Checks;
import dev.skein.local.launch.ClusterDirectory;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.process.BatchScheduling;
import dev.skein.local.process.JavaCommand;
import dev.skein.local.run.ReleasedBuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How the JVM of a Skein server is started.
 *
 * @param launcher the package's {@code bin/skein}, which chooses the flags; empty: {@link SkeinTarget#JVM_FLAGS}
 * @param moreFlags come last, so they win
 * @param classPath of a server that is started without the launcher
 */
public record SkeinJvm(Optional<Path> launcher, List<String> moreFlags, String classPath) {

    private static final String MAIN = "dev.skein.server.SkeinServerMain";

    public SkeinJvm {
        moreFlags = List.copyOf(moreFlags);
    }

    /** A small heap and only the C1 compiler, which is warm within seconds. */
    public static SkeinJvm c1(List<String> moreFlags) {
        return new SkeinJvm(Optional.empty(), moreFlags, SkeinTarget.classPath());
    }

    /** The settings that the package ships: {@code skein server} starts the node. */
    public static SkeinJvm packaged(Path launcher, List<String> moreFlags) {
        return new SkeinJvm(Optional.of(launcher), moreFlags, SkeinTarget.classPath());
    }

    /** The same for the servers of a release. Its own launcher chooses its shipped settings. */
    SkeinJvm of(ReleasedBuild release) throws IOException {
        Optional<Path> theirs = launcher.map(ours -> release.root().resolve("dist/target/skein/bin/skein"));
        Checks.check(
                theirs.stream().allMatch(Files::isExecutable), "jvm", "package", "c1 for a release without bin/skein");
        return new SkeinJvm(theirs, moreFlags, release.classPath());
    }

    /** For the results. */
    public String describe() {
        String own = launcher.isPresent()
                ? "package (the settings of skein server)"
                : "c1 (" + String.join(" ", SkeinTarget.JVM_FLAGS) + ")";
        return own + (moreFlags.isEmpty() ? "" : ", then " + String.join(" ", moreFlags));
    }

    SkeinJvm with(List<String> flags) {
        return new SkeinJvm(
                launcher, Stream.concat(moreFlags.stream(), flags.stream()).toList(), classPath);
    }

    /** Everything that the node dials goes through its door of the WAN emulator. */
    SkeinJvm behindWan(NodeRecord node) {
        return with(JavaCommand.proxyFlags(node.proxyPort()));
    }

    ServerProcess launch(NodeRecord node, ClusterDirectory directory) throws IOException {
        String config = directory.config(node.id()).toString();
        Path log = directory.root().resolve("logs").resolve(node.id() + ".log");
        if (launcher.isPresent()) {
            // The launcher replaces itself with the JVM, so the process id stays the same.
            List<String> command = List.of(launcher.get().toString(), "server", "--config", config);
            Map<String, String> environment = Map.of(
                    "JAVA_HOME", System.getProperty("java.home"),
                    "SKEIN_JVM_DEFAULTS", "on",
                    "SKEIN_JAVA_OPTS", String.join(" ", moreFlags));
            return ServerProcess.start(node.id(), command, environment, log);
        }
        List<String> flags = new ArrayList<>(SkeinTarget.JVM_FLAGS);
        flags.addAll(moreFlags);
        List<String> command = new ArrayList<>(BatchScheduling.prefix());
        command.addAll(ServerProcess.java(flags, classPath, MAIN, List.of("--config", config)));
        return ServerProcess.start(node.id(), command, JavaCommand.environment(), log);
    }
}
