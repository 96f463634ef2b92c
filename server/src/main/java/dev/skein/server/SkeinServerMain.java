package dev.skein.server;

import dev.skein.core.SoftwareVersion;
import dev.skein.core.tls.CredentialsException;
import dev.skein.server.access.keys.AccessFileException;
import dev.skein.server.config.ConfigException;
import dev.skein.server.config.ConfigPrinter;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.config.Telemetry;
import dev.skein.server.runtime.JsonLogs;
import dev.skein.server.runtime.startup.CompilerThreads;
import dev.skein.server.runtime.startup.DnsCache;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.LayoutWarnings;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The server process. Prints one line {@code ready node=... client=... peer=...} on standard output when its ports are open, and
 * stops gracefully on SIGTERM. Exit status: see {@link ExitCode}.
 */
@Command(
        name = "skein server",
        mixinStandardHelpOptions = true,
        versionProvider = SkeinServerMain.Version.class,
        description = "Runs one node of a Skein cluster.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:stopped on request, or the configuration is valid",
            "1:failed for another reason",
            "2:bad command line or configuration, or the cluster refuses the node",
            "3:a port is in use",
            "4:the data directory is in use, corrupt, or belongs to another node",
            "5:the disk failed or stalled for too long",
            "6:the data or the cluster needs a later release"
        })
public final class SkeinServerMain implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "The YAML file with the cluster part and the node part.")
    private @Nullable Path config;

    @Option(names = "--check-config", description = "Validate the file and exit.")
    private boolean checkConfig;

    @Option(
            names = "--print-config",
            description = "Print the file with all defaults filled in and every option explained, and exit.")
    private boolean printConfig;

    /** Runs the server until it is told to stop. */
    public static void main(String[] args) {
        int status = run(
                args,
                new PrintWriter(System.out, true, StandardCharsets.UTF_8),
                new PrintWriter(System.err, true, StandardCharsets.UTF_8));
        System.exit(status);
    }

    /** The same without ending the JVM. */
    static int run(String[] args, PrintWriter out, PrintWriter err) {
        return new CommandLine(new SkeinServerMain()).setOut(out).setErr(err).execute(args);
    }

    @Override
    public Integer call() {
        DnsCache.shorten();
        try {
            SkeinConfig read = SkeinConfig.read(Objects.requireNonNull(config));
            if (printConfig) {
                out().print(ConfigPrinter.print(read));
                if (out().checkError()) {
                    err().println("cannot write to standard output");
                    return ExitCode.FAILED.number();
                }
                return ExitCode.OK.number();
            }
            ClientAccess.checkSecrets(read);
            if (checkConfig) {
                Transports.check(read);
                ClientAccess.check(read);
                LayoutWarnings.of(read.cluster()).forEach(warning -> err().println("warning: " + warning));
                String identity = read.cluster().nodes().isEmpty()
                        ? ", found through its seeds"
                        : " with hash " + read.cluster().hash();
                out().println(config + ": good; cluster " + read.cluster().name() + identity);
                return ExitCode.OK.number();
            }
            if (read.node().telemetry().logFormat() == Telemetry.LogFormat.JSON) {
                JsonLogs.install(read.node().self().id().value());
            }
            CompilerThreads.yieldToOthers();
            return new ForegroundNode(err(), server -> out().println(readyLine(server)), () -> {})
                    .run(read)
                    .number();
        } catch (ConfigException bad) {
            bad.problems().forEach(err()::println);
            return ExitCode.BAD_CONFIGURATION.number();
        } catch (AccessFileException | CredentialsException unusable) {
            err().println(unusable.getMessage());
            return ExitCode.BAD_CONFIGURATION.number();
        }
    }

    private static String readyLine(SkeinServer server) {
        return "ready node=" + server.id() + " client=" + server.clientAddress() + " peer=" + server.peerAddress()
                + server.metricsAddress().map(address -> " metrics=" + address).orElse("");
    }

    private PrintWriter out() {
        return Objects.requireNonNull(spec).commandLine().getOut();
    }

    private PrintWriter err() {
        return Objects.requireNonNull(spec).commandLine().getErr();
    }

    /** The text of {@code --version}. */
    static final class Version implements CommandLine.IVersionProvider {

        @Override
        public String[] getVersion() {
            return new String[] {"skein-server " + SoftwareVersion.get()};
        }
    }
}
