package dev.skein.compatibility.api;

import dev.skein.cli.SkeinCli;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The scripts, and the subcommands, flags and positional parameters of the programs behind them. */
final class Commands {
    /** The other scripts call a subcommand of one of these. */
    private static final Map<String, String> PROGRAMS = Map.of(
            "server",
            "dev.skein.server.SkeinServerMain",
            "dev",
            "dev.skein.server.embedded.dev.DevMain",
            "cluster",
            "dev.skein.local.command.ClusterMain",
            "drill",
            "dev.skein.local.command.DrillMain",
            "faults",
            "dev.skein.systemtests.faults.FaultsMain",
            "mutations",
            "dev.skein.systemtests.faults.MutationsMain",
            "bench",
            "dev.skein.benchmarks.BenchMain");

    /** Scripts that pass all their arguments to another script, which parses them. */
    private static final Map<String, String> WRAPPERS = Map.of("chat", "examples/chat/run");

    /** A flag that a shell script parses itself, as a label of a case statement. */
    private static final Pattern SHELL_FLAG = Pattern.compile("(?m)^ +(--[a-z-]+)[ )]");

    private Commands() {}

    static SortedSet<String> of(Path checkout) throws IOException, ReflectiveOperationException {
        SortedSet<String> lines = new TreeSet<>();
        try (Stream<Path> scripts = Files.list(checkout.resolve("scripts"))) {
            for (Path script : scripts.filter(Files::isRegularFile).toList()) {
                String name = script.getFileName().toString();
                lines.add("scripts/" + name);
                SHELL_FLAG
                        .matcher(Files.readString(checkout.resolve(WRAPPERS.getOrDefault(name, "scripts/" + name))))
                        .results()
                        .forEach(flag -> lines.add(name + " " + flag.group(1)));
            }
        }
        add("skein", SkeinCli.commandLine().getCommandSpec(), lines);
        for (var program : PROGRAMS.entrySet()) {
            add(program.getKey(), new CommandLine(Class.forName(program.getValue())).getCommandSpec(), lines);
        }
        Constructor<?> router =
                Class.forName("dev.skein.router.RouterProcessMain").getDeclaredConstructor(PrintStream.class);
        router.setAccessible(true);
        add("router-process", new CommandLine(router.newInstance(System.out)).getCommandSpec(), lines);
        return lines;
    }

    private static void add(String command, CommandSpec spec, SortedSet<String> lines) {
        lines.add(command);
        for (OptionSpec option : spec.options()) {
            for (String name : option.names()) {
                if (option.arity().min() == 0) {
                    lines.add(command + " " + name);
                }
                if (option.arity().max() > 0) {
                    lines.add(command + " " + name + "=VALUE");
                }
            }
        }
        spec.positionalParameters()
                .forEach(parameter ->
                        lines.add(command + " PARAMETER" + parameter.index().min()));
        spec.subcommands().forEach((name, sub) -> add(command + " " + name, sub.getCommandSpec(), lines));
    }
}
