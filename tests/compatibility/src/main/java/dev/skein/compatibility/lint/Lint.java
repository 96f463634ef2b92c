package dev.skein.compatibility.lint;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Runs Error Prone on a module's new source and test files, and NullAway on its new source files. Only those files are
 * compiled, against the module's finished classes, so exempt and generated code costs nothing.
 *
 * <p>The build compiles this file before its own module exists, so it may use only the JDK. It runs as an Ant task in
 * Maven's JVM, where the compiler is warm. Error Prone and NullAway come from this class's loader.
 */
public final class Lint {
    private static final String EXEMPT_LIST = "tests/compatibility/lint-exempt.txt";

    /** Javadoc with only tags is the house style, and futures are often completed for their side effects. */
    private static final String ERROR_PRONE =
            "-Xplugin:ErrorProne -Xep:MissingSummary:OFF -Xep:FutureReturnValueIgnored:OFF";

    private static final String NULL_AWAY = " -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.skein"
            + " -XepOpt:NullAway:UnannotatedSubPackages=dev.skein.proto"
            + " -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Option,picocli.CommandLine.Parameters,"
            + "picocli.CommandLine.Spec,picocli.CommandLine.Mixin,picocli.CommandLine.ParentCommand";

    /** A large module is checked in parts, on all cores. */
    private static final int PART_FILES_MAX = 150;

    private Path root = Path.of("");
    private Path module = Path.of("");
    private String classPath = "";

    /** The repository. */
    public void setRoot(String directory) {
        root = Path.of(directory).toAbsolutePath().normalize();
    }

    public void setModule(String directory) {
        module = Path.of(directory).toAbsolutePath().normalize();
    }

    /** The module's test class path. */
    public void setClassPath(String path) {
        classPath = path;
    }

    /** @throws IllegalStateException with the findings, if there are any */
    public void execute() throws IOException {
        List<String> exempt = Files.readAllLines(root.resolve(EXEMPT_LIST));
        List<Path> files =
                newFiles(exempt, javaFiles(root)).stream().map(root::resolve).toList();
        String findings = Stream.concat(
                        parts(files, "main", ERROR_PRONE + NULL_AWAY),
                        parts(files, "test", ERROR_PRONE + " -Xep:NullAway:OFF"))
                .toList()
                .parallelStream()
                .flatMap(part -> findings(part).stream())
                .collect(Collectors.joining());
        if (!findings.isEmpty()) {
            throw new IllegalStateException("Static checks failed:" + System.lineSeparator() + findings);
        }
    }

    /**
     * Returns the present files that are not exempt. A listed file that is missing has moved to the unlisted file of
     * the same name. While a listed file is in its place, another file of that name is new.
     *
     * @throws IllegalStateException when a moved file cannot be told from a new one
     */
    static Set<String> newFiles(Collection<String> exempt, Collection<String> present) {
        Set<String> missing = new TreeSet<>(exempt);
        present.forEach(missing::remove);
        Set<String> unlisted = new TreeSet<>(present);
        exempt.forEach(unlisted::remove);
        Map<String, List<String>> candidates = byName(unlisted);
        byName(missing).forEach((name, moved) -> {
            List<String> found = candidates.getOrDefault(name, List.of());
            if (found.size() > moved.size()) {
                throw new IllegalStateException(EXEMPT_LIST + ": " + moved + " (expected: the present path, which is"
                        + " one of " + found + ", or no line if the file was deleted)");
            }
            found.forEach(unlisted::remove);
        });
        return unlisted;
    }

    private static Map<String, List<String>> byName(Collection<String> files) {
        return files.stream().collect(Collectors.groupingBy(Lint::name));
    }

    /** What a move leaves unchanged: the file name, whether it is a test, and a package's last name. */
    private static String name(String file) {
        Path path = Path.of(file);
        int parts = file.endsWith("/package-info.java") ? 2 : 1;
        return file.contains("/src/test/") + " " + path.subpath(path.getNameCount() - parts, path.getNameCount());
    }

    /** The files under {@code src} of every module, nested ones too. Generated code is under {@code target}. */
    static List<String> javaFiles(Path root) throws IOException {
        List<String> files = new ArrayList<>();
        addJavaFiles(root, root, files);
        return files;
    }

    private static void addJavaFiles(Path root, Path directory, List<String> files) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.filter(each -> Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS))
                    .toList()) {
                String name = entry.getFileName().toString();
                if (name.equals("src")) {
                    try (Stream<Path> tree = Files.walk(entry)) {
                        tree.map(file -> root.relativize(file).toString().replace(File.separatorChar, '/'))
                                .filter(file -> file.endsWith(".java"))
                                .forEach(files::add);
                    }
                } else if (!name.equals("target") && !name.startsWith(".")) {
                    addJavaFiles(root, entry, files);
                }
            }
        }
    }

    /** The files of one compilation. */
    private record Part(List<String> sources, String plugin) {}

    private Stream<Part> parts(List<Path> files, String kind, String plugin) {
        return files.stream()
                .filter(file -> file.startsWith(module.resolve("src/" + kind + "/java")))
                .sorted()
                .map(Path::toString)
                .gather(Gatherers.windowFixed(PART_FILES_MAX))
                .map(sources -> new Part(sources, plugin));
    }

    private Optional<String> findings(Part part) {
        StringWriter findings = new StringWriter();
        try {
            return passes(part.sources(), part.plugin(), findings)
                    ? Optional.empty()
                    : Optional.of(findings + System.lineSeparator());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private boolean passes(List<String> sources, String plugin, StringWriter findings) throws IOException {
        Path output = Files.createDirectories(module.resolve("target/lint"));
        List<String> options = new ArrayList<>(List.of("--release", "25", "-encoding", "UTF-8", "-proc:none"));
        options.addAll(List.of("-Werror", "-Xlint:-options", "-implicit:none", "-d", output.toString()));
        options.addAll(List.of("-classpath", classPath));
        options.addAll(List.of("-XDcompilePolicy=simple", "--should-stop=ifError=FLOW", plugin));
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager standard = compiler.getStandardFileManager(null, null, null)) {
            var units = standard.getJavaFileObjectsFromStrings(sources);
            return compiler.getTask(findings, new SharedPlugins(standard), null, options, null, units)
                    .call();
        }
    }

    /** Loads the checks once for all modules. */
    private static final class SharedPlugins extends ForwardingJavaFileManager<StandardJavaFileManager> {
        SharedPlugins(StandardJavaFileManager standard) {
            super(standard);
        }

        /** Without a processor path, Error Prone looks for no further checks. */
        @Override
        public boolean hasLocation(Location location) {
            return location.equals(StandardLocation.ANNOTATION_PROCESSOR_PATH) || super.hasLocation(location);
        }

        /** A child, because the compiler closes the loader that it gets. */
        @Override
        public ClassLoader getClassLoader(Location location) {
            return new ClassLoader(Lint.class.getClassLoader()) {};
        }
    }
}
