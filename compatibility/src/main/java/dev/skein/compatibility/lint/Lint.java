package dev.skein.compatibility.lint;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Runs Error Prone on a module's new source and test files, and NullAway on its new source files. Only those files are
 * compiled, against the module's finished classes, so exempt and generated code costs nothing.
 *
 * <p>The build launches this file from source before its own module exists, so it may use only the JDK. Arguments: the
 * repository, the module's directory, and its test class path. Error Prone and NullAway are on this JVM's class path.
 */
public final class Lint {
    private static final String EXEMPT_LIST = "compatibility/lint-exempt.txt";

    /** Javadoc with only tags is the house style, and futures are often completed for their side effects. */
    private static final String ERROR_PRONE =
            "-Xplugin:ErrorProne -Xep:MissingSummary:OFF -Xep:FutureReturnValueIgnored:OFF";

    private static final String NULL_AWAY = " -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.skein"
            + " -XepOpt:NullAway:UnannotatedSubPackages=dev.skein.proto"
            + " -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Option,picocli.CommandLine.Parameters,"
            + "picocli.CommandLine.Spec,picocli.CommandLine.Mixin,picocli.CommandLine.ParentCommand";

    private Lint() {}

    public static void main(String[] args) throws IOException {
        Path root = Path.of(args[0]).toAbsolutePath().normalize();
        Path module = Path.of(args[1]).toAbsolutePath().normalize();
        List<String> exempt = Files.readAllLines(root.resolve(EXEMPT_LIST));
        List<Path> files =
                newFiles(exempt, javaFiles(root)).stream().map(root::resolve).toList();
        boolean main = passes(files, module, "main", args[2], ERROR_PRONE + NULL_AWAY);
        boolean test = passes(files, module, "test", args[2], ERROR_PRONE + " -Xep:NullAway:OFF");
        System.exit(main && test ? 0 : 1);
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

    private static boolean passes(List<Path> files, Path module, String kind, String classPath, String plugin)
            throws IOException {
        List<String> sources = files.stream()
                .filter(file -> file.startsWith(module.resolve("src/" + kind + "/java")))
                .sorted()
                .map(Path::toString)
                .toList();
        if (sources.isEmpty()) {
            return true;
        }
        Path output = Files.createDirectories(module.resolve("target/lint"));
        List<String> options = new ArrayList<>(List.of("--release", "17", "-encoding", "UTF-8", "-proc:none"));
        options.addAll(List.of("-Werror", "-Xlint:-options", "-implicit:none", "-d", output.toString()));
        options.addAll(List.of("-classpath", classPath, "-processorpath", System.getProperty("java.class.path")));
        options.addAll(List.of("-XDcompilePolicy=simple", "--should-stop=ifError=FLOW", plugin));
        options.addAll(sources);
        return ToolProvider.getSystemJavaCompiler().run(null, null, null, options.toArray(String[]::new)) == 0;
    }
}
