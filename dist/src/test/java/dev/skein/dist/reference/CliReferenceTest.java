package dev.skein.dist.reference;

import static dev.skein.core.testing.ReferencePage.escape;
import static dev.skein.core.testing.ReferencePage.item;
import static dev.skein.core.testing.ReferencePage.wrap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.skein.core.testing.ReferencePage;
import dev.skein.dist.SkeinMain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Generates {@code docs/reference/cli.md} from the picocli model of the {@code skein} command. */
class CliReferenceTest {

    private static final Path LAUNCHER = Path.of("src/main/bin/skein");

    private final CommandSpec skein = SkeinMain.commandLine().getCommandSpec();

    /** The options that all client commands share. {@code routes} has no others. */
    private final List<String> connectionOptions =
            arguments(skein.subcommands().get("routes").getCommandSpec());

    @Test
    void thePageIsCurrent() throws IOException {
        Map<String, String> texts = new HashMap<>();
        StringBuilder index = new StringBuilder();
        for (CommandSpec command : subcommands(skein)) {
            texts.put(command.name(), section(command));
            String summary = command.usageMessage().description()[0].split("(?<=\\.) ", 2)[0];
            index.append(item(link(command) + ": " + escape(summary)));
        }
        texts.put("index", index.toString());
        texts.put("connection options", String.join("", connectionOptions));
        ReferencePage page = new ReferencePage("cli");
        page.check(texts);

        Set<String> variables = new TreeSet<>();
        String launcherHeader = Files.readString(LAUNCHER).split("\n#\n", 3)[1];
        Pattern.compile("\\bSKEIN_[A-Z_]+")
                .matcher(launcherHeader + texts.values())
                .results()
                .forEach(found -> variables.add(found.group()));
        variables.removeIf(variable -> page.template().contains("`" + variable + "`"));
        assertEquals(Set.of(), variables, "environment variables that cli.txt does not explain");
    }

    private String section(CommandSpec command) {
        StringBuilder out = new StringBuilder(skein.equals(command.parent()) ? "## `" : "### `");
        out.append(command.qualifiedName()).append("`\n\n");
        CommandLine shortcut = skein.subcommands().get(command.name());
        if (!skein.equals(command.parent()) && shortcut != null && sameClass(shortcut.getCommandSpec(), command)) {
            return out + "The same as " + link(shortcut.getCommandSpec()) + ".\n";
        }
        out.append(wrap("", escape(String.join(" ", command.usageMessage().description()))));
        List<String> arguments = arguments(command);
        boolean connects = arguments.containsAll(connectionOptions);
        if (command.subcommands().isEmpty()) {
            out.append("\n```text\n").append(synopsis(command)).append("```\n");
        }
        if (connects) {
            arguments = arguments.stream()
                    .filter(each -> !connectionOptions.contains(each))
                    .toList();
        }
        if (!arguments.isEmpty() || connects) {
            out.append('\n').append(String.join("", arguments));
            out.append(connects ? item("The [connection options](#connection-options).") : "");
        }
        out.append(exitCodes(command)).append(footer(command));
        subcommands(command).forEach(subcommand -> out.append('\n').append(section(subcommand)));
        return out.toString();
    }

    private static boolean sameClass(CommandSpec one, CommandSpec other) {
        return one.userObject().getClass().equals(other.userObject().getClass());
    }

    private static List<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(each -> !each.usageMessage().hidden())
                .distinct()
                .toList();
    }

    private static String link(CommandSpec command) {
        return "[`" + command.name() + "`](#" + command.qualifiedName().replace(' ', '-') + ")";
    }

    private static String synopsis(CommandSpec command) {
        StringBuilder out = new StringBuilder(command.qualifiedName());
        for (OptionSpec option : command.options()) {
            if (option.required() && option.group() == null) {
                out.append(' ').append(option.longestName()).append(' ').append(option.paramLabel());
            }
        }
        out.append(arguments(command).size() > command.positionalParameters().size() ? " [OPTIONS]" : "");
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
            out.append(' ').append(parameter.arity().min() == 0 ? "[" + label + "]" : label);
        }
        return out.append('\n').toString();
    }

    /** A list item for each parameter and option, apart from help and version. */
    private static List<String> arguments(CommandSpec command) {
        return Stream.<ArgSpec>concat(
                        command.positionalParameters().stream(),
                        command.options().stream().filter(option -> !option.usageHelp() && !option.versionHelp()))
                .filter(argument -> !argument.hidden())
                .map(argument -> item(label(argument) + ": " + description(command, argument)))
                .toList();
    }

    private static String label(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return "`" + argument.paramLabel() + "`";
        }
        String value = option.arity().min() == 0 ? "[=" + option.paramLabel() + "]" : " " + option.paramLabel();
        return Stream.of(option.names())
                .map(name -> "`" + name + (option.arity().max() == 0 ? "" : value) + "`")
                .collect(Collectors.joining(", "));
    }

    private static String description(CommandSpec command, ArgSpec argument) {
        String description = String.join(" ", argument.description());
        assertFalse(description.isBlank(), command.qualifiedName() + " " + label(argument) + " has no description");
        ArgGroupSpec group = argument.group();
        if (group != null && group.exclusive()) {
            description += group.options().stream()
                    .filter(other -> !other.equals(argument))
                    .map(other -> "`" + other.longestName() + "`")
                    .collect(Collectors.joining(", ", " Not with ", "."));
        }
        return escape(description);
    }

    private static String exitCodes(CommandSpec command) {
        StringBuilder rows = new StringBuilder();
        command.usageMessage()
                .exitCodeList()
                .forEach((code, meaning) -> rows.append("| " + code + " | " + meaning + " |\n"));
        return rows.isEmpty() ? "" : "\n| exit code | meaning |\n|---|---|\n" + rows;
    }

    /** Examples keep their layout. */
    private static String footer(CommandSpec command) {
        String footer = String.join("\n", command.usageMessage().footer()).strip();
        if (footer.isEmpty()) {
            return "";
        }
        return footer.contains("\n  ") ? "\n```text\n" + footer + "\n```\n" : "\n" + wrap("", escape(footer));
    }
}
