package dev.skein.server.embedded.dev;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import dev.skein.core.Checks;
import dev.skein.core.FileTree;
import dev.skein.replication.store.NativeRocks;
import dev.skein.server.ForegroundNode;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.ConfigException;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.runtime.startup.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.JsonNodeFactory;

/** {@code skein dev}: one node on loopback, without a configuration file. */
@Command(
        name = "skein dev",
        description = {
            "Runs one node for development, with the gateway and the console.",
            "It listens on loopback by default, needs no configuration, and runs until it is interrupted."
        },
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:stopped on request",
            "1:failed for another reason",
            "2:wrong usage",
            "3:a port is in use",
            "4:the data directory is in use, corrupt, or belongs to another node"
        })
public final class DevMain implements Callable<Integer> {

    private static final int PORT_MIN = 1025;
    private static final int PORT_MAX = 65_533;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "The gRPC port. Metrics are on PORT+1, the gateway on PORT+2, and PORT-1 is used internally."
                    + " 0 chooses free ports. Default: ${DEFAULT-VALUE}.")
    private int port = DevNode.DEFAULT_PORT;

    @Option(
            names = "--listen",
            paramLabel = "IP",
            description =
                    "Listen on this address, such as 0.0.0.0 in a container. Nothing is encrypted. Default: ${DEFAULT-VALUE}.")
    private String listen = "127.0.0.1";

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Keep the data here, for later starts on the same port. Default: a temporary directory that"
                    + " is deleted on exit.")
    private @Nullable Path data;

    @Option(
            names = "--token-secret",
            paramLabel = "SECRET",
            description = "Require credentials: a JWT for the audience skein that is signed with this HMAC secret, or"
                    + " the secret itself as an API key with every permission.")
    private @Nullable String tokenSecret;

    @Option(
            names = "--token-holders",
            paramLabel = "WHO",
            description = "Who holds the tokens: users, to whom private channels, namespace options and hooks apply at"
                    + " every port, or services. Default: ${DEFAULT-VALUE}.")
    private String tokenHolders = "users";

    @Option(
            names = "--allow-host",
            paramLabel = "NAME",
            description = "Let the gateway respond under this host name too, and not only under loopback. Repeatable.")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--webhook-allow",
            paramLabel = "URL",
            description = "Allow webhooks to URLs with this prefix, such as http://127.0.0.1:8080. Repeatable.")
    private List<String> webhookAllow = new ArrayList<>();

    @Option(
            names = "--hook",
            paramLabel = "EVENT=URL",
            description = "Let the gateway ask a backend about an event: connect, refresh, subscribe, sub_refresh,"
                    + " publish or rpc. The first two need --token-secret. Repeatable.")
    private Map<String, String> hooks = new LinkedHashMap<>();

    @Option(names = "--json", description = "Print the addresses as one line of JSON.")
    private boolean json;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    private volatile boolean ready;

    public static void main(String[] args) {
        // A single node without access control warns of both, and here they are intended.
        System.getProperties().putIfAbsent("skein.log.level", "ERROR");
        System.exit(new CommandLine(new DevMain()).setExpandAtFiles(false).execute(args));
    }

    @Override
    public Integer call() {
        if (port != 0 && (port < PORT_MIN || port > PORT_MAX)) {
            return fail(
                    ExitCode.BAD_CONFIGURATION, Checks.text("--port", port, "0, or " + PORT_MIN + " to " + PORT_MAX));
        }
        if (!InetAddresses.isInetAddress(listen)) {
            return fail(ExitCode.BAD_CONFIGURATION, Checks.text("--listen", listen, "an IP address, such as 0.0.0.0"));
        }
        if (!InetAddresses.forString(listen).isLoopbackAddress()) {
            err().println("skein dev: listening on " + listen + " without TLS"
                    + (tokenSecret == null ? "; whoever reaches it can read, publish and delete" : ""));
            err().flush();
        }
        Optional<String> secret = Optional.ofNullable(tokenSecret);
        DevNode node = port == 0 ? DevNode.onFreePorts(secret) : new DevNode(port, secret);
        OptionalInt taken = node.takenPort();
        if (taken.isPresent()) {
            return fail(
                    ExitCode.PORT_IN_USE,
                    "port %d is in use (expected: %d to %d free). Stop the other skein dev or local cluster, or choose"
                                    .formatted(taken.getAsInt(), node.firstPort(), node.lastPort())
                            + " other ports with --port.");
        }
        CompletableFuture<Void> preloaded = CompletableFuture.runAsync(DevMain::preload);
        try {
            return data == null ? runInTemporaryDirectory(node) : runIn(data, node, () -> {});
        } catch (ConfigException bad) {
            return fail(ExitCode.BAD_CONFIGURATION, String.join("; ", bad.problems()));
        } catch (IOException unwritable) {
            return fail(ExitCode.FAILED, "cannot create a temporary directory (" + unwritable + "); use --data DIR");
        } finally {
            // Waiting lets it delete its temporary file. The start meets any failure again, and reports it.
            preloaded.exceptionally(failure -> null).join();
        }
    }

    /** Loads slow libraries on a second core, while the main thread reads the configuration and sets up logging. */
    private static void preload() {
        NativeRocks.load();
        ManagementFactory.getPlatformMBeanServer();
        new ObjectMapper();
    }

    private int runInTemporaryDirectory(DevNode node) throws IOException {
        Path directory = Files.createTempDirectory("skein-dev-");
        Runnable delete = () -> delete(directory);
        // A node that is ready must stop before its files go. This covers a signal during the start.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteUnlessReady(directory), "skein-dev-cleanup"));
        try {
            return runIn(directory, node, delete);
        } finally {
            delete.run();
        }
    }

    private int runIn(Path directory, DevNode node, Runnable afterSignal) {
        SkeinConfig config = node.config(directory, webhookAllow, hooks, hosts, tokenHolders);
        Consumer<SkeinServer> onReady = server -> {
            server.requireOnlyOwnHooks();
            announce(node, directory);
        };
        ExitCode ended = new ForegroundNode(err(), onReady, afterSignal).run(config, this::bound);
        if (ended == ExitCode.DATA_DIRECTORY_REFUSED) {
            fail(ended, "--data needs a new directory, or one that skein dev used before.");
        }
        return ended.number();
    }

    private String bound(String address) {
        return HostAndPort.fromParts(listen, HostAndPort.fromString(address).getPort())
                .toString();
    }

    /** Where this machine reaches a port. */
    private String shown(String address) {
        return InetAddresses.forString(listen).isAnyLocalAddress() ? address : bound(address);
    }

    private void announce(DevNode node, Path directory) {
        ready = true;
        PrintWriter out = spec.commandLine().getOut();
        out.println(json ? json(node, directory) : banner(node, directory));
        out.flush();
    }

    private String json(DevNode node, Path directory) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("client", shown(node.client()))
                .put("gateway", shown(node.gateway()))
                .put("metrics", shown(node.metrics()))
                .put("data", directory.toAbsolutePath().toString())
                .toString();
    }

    private String banner(DevNode node, Path directory) {
        String exports = (shown(node.client()).equals("127.0.0.1:" + DevNode.DEFAULT_PORT)
                        ? ""
                        : "  export SKEIN_ENDPOINTS=" + shown(node.client()) + "\n")
                + (tokenSecret == null ? "" : "  export SKEIN_API_KEY=<the token secret>\n");
        return """
                Skein is ready: one node, for development only.

                  gRPC       %1$s
                  WebSocket  ws://%2$s/connection/websocket
                  Console    http://%2$s/console
                  Metrics    http://%3$s/metrics
                  Data       %4$s

                Try this in another terminal:

                %5$s  skein publish room hello
                  skein subscribe room --last 10

                Press Ctrl-C to stop.""".formatted(
                        shown(node.client()),
                        shown(node.gateway()),
                        shown(node.metrics()),
                        data == null ? "deleted on exit; keep it with --data DIR" : directory.toAbsolutePath(),
                        exports);
    }

    private void deleteUnlessReady(Path directory) {
        if (!ready) {
            delete(directory);
        }
    }

    private void delete(Path directory) {
        try {
            FileTree.delete(directory);
        } catch (IOException | UncheckedIOException failed) {
            fail(ExitCode.FAILED, "cannot delete " + directory + ": " + failed);
        }
    }

    private int fail(ExitCode code, String message) {
        err().println("skein dev: " + message);
        err().flush();
        return code.number();
    }

    private PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
