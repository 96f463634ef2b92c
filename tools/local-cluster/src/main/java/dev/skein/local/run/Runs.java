package dev.skein.local.run;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IExitCodeGenerator;
import tools.jackson.core.exc.JacksonIOException;

/** What the drill, the fault tests and the benchmarks do in the same way: exit codes, directories and logging. */
public final class Runs {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);

    private Runs() {}

    /** A command line that reports an expected failure in one line: a bad argument with 2, an I/O failure with 1. */
    public static CommandLine commandLine(Object command) {
        return new CommandLine(command).setExecutionExceptionHandler((thrown, failed, parsed) -> {
            Exception failure = thrown instanceof JacksonIOException wrapped ? wrapped.getCause() : thrown;
            if (!(failure instanceof IOException || failure instanceof IllegalArgumentException)) {
                throw failure;
            }
            System.err.println(failed.getCommandName() + ": " + failure.getMessage());
            if (failure instanceof IExitCodeGenerator own) {
                return own.getExitCode();
            }
            return failure instanceof IOException ? ExitCode.SOFTWARE : ExitCode.USAGE;
        });
    }

    /** Where local clusters and runs keep their files. The launcher sets the property from {@code SKEIN_STATE}. */
    public static Path stateDirectory() {
        return Path.of(System.getProperty("skein.state", ".skein"));
    }

    /** The name of a directory for one run of a command. It is not created. */
    public static Path newDirectory(String command) {
        String time = TIME.format(LocalDateTime.now(ZoneId.systemDefault()));
        return stateDirectory()
                .resolve(command)
                .resolve(time + "-" + ProcessHandle.current().pid());
    }

    /** Hides the clients' warnings about lost connections, which a run causes on purpose. */
    public static void quietClients() {
        logOnlyErrors("dev.skein.client");
    }

    public static void logOnlyErrors(String loggerName) {
        if (LoggerFactory.getLogger(loggerName) instanceof Logger logger) {
            logger.setLevel(Level.ERROR);
        }
    }
}
