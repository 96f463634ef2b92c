package dev.skein.local.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A Java process to start: this process's runtime, its own flags, main class and class path. */
public record JavaCommand(List<String> jvmFlags, String mainClass, List<String> arguments, String classPath) {

    /** The class path of a node, without the tools, if the launcher has named it. */
    public static final String SERVER_CLASS_PATH =
            System.getProperty("skein.server.classpath", System.getProperty("java.class.path"));

    /** The class path of this process. It starts with a node's, so that the nodes' class data archive fits it too. */
    public static final String OWN_CLASS_PATH = SERVER_CLASS_PATH.equals(System.getProperty("java.class.path"))
            ? SERVER_CLASS_PATH
            : SERVER_CLASS_PATH + File.pathSeparator + System.getProperty("java.class.path");

    private static final Path SETSID = Path.of("/usr/bin/setsid");
    private static final Path NAMESPACES = Path.of("/run/netns");

    public JavaCommand(List<String> jvmFlags, String mainClass, List<String> arguments) {
        this(jvmFlags, mainClass, arguments, OWN_CLASS_PATH);
    }

    /**
     * Sends everything through an HTTP CONNECT proxy on the loopback address; gRPC honours these for names and literal addresses
     * alike. The empty list of exceptions matters: by default loopback goes around the proxy.
     */
    public static List<String> proxyFlags(int port) {
        return List.of("-Dhttps.proxyHost=127.0.0.1", "-Dhttps.proxyPort=" + port, "-Dhttp.nonProxyHosts=");
    }

    /** Starts it in a session of its own, so that an interrupt at the launcher's terminal does not reach it. */
    public OwnedProcess startDetached(Path log, Lodging lodging) throws IOException {
        return startDetached(log, lodging, List.of());
    }

    /** The same behind a prefix, which must replace itself with the command. */
    public OwnedProcess startDetached(Path log, Lodging lodging, List<String> prefix) throws IOException {
        List<String> command = new ArrayList<>(prefix);
        if (Files.isExecutable(SETSID)) {
            command.add(SETSID.toString());
        }
        if (lodging.hasOwnNetwork()) {
            // Each of these replaces itself, so that the process that starts is the node.
            command.addAll(List.of("nsenter", "--net=" + NAMESPACES.resolve(lodging.networkNamespace()), "--"));
        }
        command.addAll(line());
        File file = log.toFile();
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(file));
        builder.environment().putAll(environment());
        builder.environment().putAll(lodging.environment());
        return OwnedProcess.of(builder.start().pid());
    }

    /** Runs it with this process's terminal and answers its exit code. */
    public int runHere() throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(line()).inheritIO();
        builder.environment().putAll(environment());
        Process process = builder.start();
        Thread stop = new Thread(process::destroy, "stop-child");
        Runtime.getRuntime().addShutdownHook(stop);
        return process.waitFor();
    }

    /** The whole command line. */
    public List<String> line() {
        List<String> line = new ArrayList<>();
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // The JVM warns of native code and of sun.misc.Unsafe unless they are allowed.
        line.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        line.addAll(classPath.startsWith(SERVER_CLASS_PATH) ? archiveFlags() : List.of());
        line.addAll(jvmFlags);
        line.add("-cp");
        line.add(classPath);
        line.add(mainClass);
        line.addAll(arguments);
        return line;
    }

    /** The launcher's class data archive, if it has one. It fits the class paths of this installation only. */
    private static List<String> archiveFlags() {
        String archive = System.getProperty("skein.classes");
        if (archive == null || !Files.exists(Path.of(archive))) {
            return List.of();
        }
        // The archive fits only the object layout that the launcher uses.
        return List.of(
                "-XX:SharedArchiveFile=" + archive,
                "-XX:+VerifySharedSpaces",
                "-XX:+UseCompactObjectHeaders",
                "-Xlog:disable",
                "-Xlog:all=error,cds=off:stderr");
    }

    /** The variables that every node needs. */
    public static Map<String, String> environment() {
        // JRaft's dump handler takes SIGUSR2, which the JVM wants for suspending threads: the JVM gets another one.
        return Map.of("_JAVA_SR_SIGNUM", "40", "MALLOC_ARENA_MAX", "2");
    }
}
