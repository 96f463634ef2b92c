package dev.skein.testkit.internal;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads the server from the jars that are nested in the testkit's jar, and hides the application's class path from it.
 * An application may therefore have any version of Netty, protobuf, Jackson, Logback or RocksDB. A JVM has one such
 * loader, because native libraries and compiled code belong to it.
 */
public final class ServerClassLoader extends URLClassLoader {

    private static final String NESTED_JARS = "META-INF/skein-server";

    /** A name, because the application's class loader cannot link this class. */
    private static final String ENTRY_POINT = "dev.skein.testkit.internal.IsolatedNodes";

    /** With this class JRaft takes SIGUSR2, which the JVM needs for profiling. Without it JRaft handles no signal. */
    private static final String SIGNAL = "sun.misc.Signal";

    private static @Nullable ServerClassLoader instance;

    static {
        registerAsParallelCapable();
    }

    private ServerClassLoader(List<URL> jars) {
        super("skein-server", jars.toArray(URL[]::new), getPlatformClassLoader());
    }

    /** A cluster that has not started yet. */
    public static synchronized Nodes newNodes() throws IOException {
        try {
            if (instance == null) {
                instance = new ServerClassLoader(jars());
            }
            return (Nodes) instance.loadClass(ENTRY_POINT).getConstructor().newInstance();
        } catch (ReflectiveOperationException | URISyntaxException failed) {
            throw new IllegalStateException("cannot load the server from the testkit's jar", failed);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.equals(SIGNAL)) {
            throw new ClassNotFoundException(name);
        }
        return name.equals(Nodes.class.getName()) ? Nodes.class : super.loadClass(name, resolve);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (!name.equals(ENTRY_POINT)) {
            return super.findClass(name);
        }
        try (InputStream file = Nodes.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
            byte[] code = Objects.requireNonNull(file).readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }

    private static List<URL> jars() throws IOException, URISyntaxException {
        URL nested = Nodes.class.getResource("/" + NESTED_JARS);
        if (nested == null) {
            throw new IllegalStateException(
                    NESTED_JARS + ": missing (expected: in the testkit's jar, which mvn package builds)");
        }
        if (!(nested.openConnection() instanceof JarURLConnection archive)) {
            return extract(Path.of(nested.toURI()));
        }
        try (FileSystem zip =
                FileSystems.newFileSystem(Path.of(archive.getJarFileURL().toURI()))) {
            return extract(zip.getPath(NESTED_JARS));
        }
    }

    private static List<URL> extract(Path nested) throws IOException {
        Path directory = Files.createTempDirectory("skein-testkit-jars-");
        directory.toFile().deleteOnExit();
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(nested)) {
            for (Path file : files.sorted().toList()) {
                Path copy = directory.resolve(file.getFileName().toString());
                copy.toFile().deleteOnExit();
                jars.add(Files.copy(file, copy).toUri().toURL());
            }
        }
        return jars;
    }
}
