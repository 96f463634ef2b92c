package dev.skein.cli;

import dev.skein.cli.options.ClusterOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Accepts {@link ClusterOptions} before a command's name, by moving them behind it. */
final class LeadingOptions implements IParameterPreprocessor {

    @Override
    @SuppressWarnings("JdkObsolete") // picocli passes a Stack
    public boolean preprocess(Stack<String> arguments, CommandSpec root, ArgSpec unused, Map<String, Object> info) {
        CommandSpec shared = CommandSpec.forAnnotatedObject(new ClusterOptions());
        List<String> commands = new ArrayList<>();
        List<String> options = new ArrayList<>();
        CommandSpec command = root;
        while (!arguments.isEmpty() && !command.subcommands().isEmpty()) {
            String next = arguments.peek();
            CommandLine subcommand = command.subcommands().get(next);
            OptionSpec option = shared.optionsMap().get(next.replaceFirst("(?s)=.*", ""));
            if (subcommand != null) {
                commands.add(arguments.pop());
                command = subcommand.getCommandSpec();
            } else if (option != null && !option.usageHelp()) {
                options.add(arguments.pop());
                if (option.arity().min() > 0 && !next.contains("=") && !arguments.isEmpty()) {
                    options.add(arguments.pop());
                }
            } else {
                break;
            }
        }
        // Without a whole command name, the error should be about that name and not about the options.
        if (command.subcommands().isEmpty()) {
            commands.addAll(options);
        }
        for (int i = commands.size() - 1; i >= 0; i--) {
            arguments.push(commands.get(i));
        }
        return false;
    }
}
