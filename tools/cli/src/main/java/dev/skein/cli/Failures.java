package dev.skein.cli;

import dev.skein.cli.output.OutputException;
import dev.skein.client.SkeinException;
import dev.skein.core.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Turns a failure into one line on standard error and an exit code. */
final class Failures {

    private static final Logger log = LoggerFactory.getLogger(Failures.class);

    private Failures() {}

    static int report(Throwable failure, CommandLine command) {
        log.debug("the command failed", failure);
        Throwable cause = unwrap(failure);
        if (!(cause instanceof OutputException output && output.isClosedPipe())) {
            command.getErr().println("skein: " + Printable.escape(text(cause)));
            command.getErr().flush();
        }
        if (cause instanceof CommandLine.IExitCodeGenerator own) {
            return own.getExitCode();
        }
        return cause instanceof IllegalArgumentException ? SkeinCli.USAGE : SkeinCli.FAILED;
    }

    static int reportUsage(ParameterException failure) {
        CommandLine command = failure.getCommandLine();
        PrintWriter err = command.getErr();
        err.println("skein: " + Printable.escape(String.valueOf(failure.getMessage())));
        if (UnmatchedArgumentException.printSuggestions(failure, err)
                || command.getSubcommands().isEmpty()) {
            err.println("Run '" + command.getCommandSpec().qualifiedName() + " --help' for usage.");
        } else {
            command.usage(err);
        }
        err.flush();
        return SkeinCli.USAGE;
    }

    private static Throwable unwrap(Throwable failure) {
        boolean wrapper = failure instanceof CompletionException
                || failure instanceof ExecutionException
                || failure instanceof UncheckedIOException;
        Throwable cause = failure.getCause();
        return wrapper && cause != null ? unwrap(cause) : failure;
    }

    private static String text(Throwable cause) {
        if (cause instanceof SkeinException known && known.outcomeUnknown()) {
            return cause.getMessage() + " (the request may or may not have taken effect)";
        }
        // A subclass of IOException often has only a path for a message.
        boolean explained = cause instanceof IllegalArgumentException
                || cause instanceof IllegalStateException
                || cause.getClass() == IOException.class
                || cause.getClass().getName().startsWith("dev.skein.");
        String message = cause.getMessage();
        return explained && message != null ? message : cause.toString();
    }
}
