package dev.skein.cli;

import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** A command below {@code skein}. Its parser is built only when needed, because building all takes half a second. */
public record Subcommand(String name, List<String> description, Supplier<CommandLine> parser) {

    /** The command that an annotated class declares. */
    public static Subcommand of(Class<?> type) {
        Command command = type.getAnnotation(Command.class);
        return new Subcommand(command.name(), List.of(command.description()), () -> new CommandLine(type));
    }

    /** The same under another name. */
    public Subcommand named(String other) {
        return new Subcommand(other, description, parser);
    }

    /** The same with a parser that is changed after it is built. */
    public Subcommand with(UnaryOperator<CommandLine> change) {
        return new Subcommand(name, description, () -> change.apply(parser.get()));
    }

    /** The parsers that these arguments may need. */
    public static List<CommandLine> neededFor(List<String> arguments, List<Subcommand> all) {
        for (Subcommand command : all) {
            if (arguments.indexOf(command.name) == 0) {
                return List.of(command.build());
            }
        }
        return all.stream()
                .map(command -> arguments.contains(command.name) ? command.build() : command.outline())
                .toList();
    }

    public CommandLine build() {
        return parser.get().setCommandName(name);
    }

    /** Enough for the list of commands, and for suggestions after a typing error. */
    private CommandLine outline() {
        CommandSpec spec = CommandSpec.create().name(name);
        spec.usageMessage().description(description.toArray(String[]::new));
        return new CommandLine(spec);
    }
}
