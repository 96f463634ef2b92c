package dev.skein.router;

import dev.skein.core.Checks;
import dev.skein.core.SoftwareVersion;
import dev.skein.core.tls.CredentialFiles;
import dev.skein.core.tls.CredentialsException;
import dev.skein.core.tls.Loopback;
import dev.skein.core.tls.PeerIdentity;
import dev.skein.router.gossip.SelfIdentity;
import dev.skein.router.tls.RouterTls;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The router as a process of its own. Prints one line when it serves, and runs until it is told to stop. Exit codes: 0 stopped,
 * 2 bad usage, 3 port in use, 1 anything else.
 */
@Command(
        name = "router",
        mixinStandardHelpOptions = true,
        versionProvider = RouterProcessMain.Version.class,
        description = "Tells clients which nodes to connect to. Stores and serves no messages.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:stopped", "1:failed", "2:bad usage", "3:the port is in use"})
public final class RouterProcessMain implements Callable<Integer> {

    private static final int BAD_USAGE = 2;
    private static final int PORT_IN_USE = 3;

    @Option(
            names = "--listen",
            required = true,
            paramLabel = "HOST:PORT",
            description = "Address for clients and gossip.")
    private String listen = "";

    @Option(
            names = "--seeds",
            required = true,
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Peer addresses of some nodes of the cluster.")
    private List<String> seeds = List.of();

    @Option(names = "--region", required = true, description = "The region that this router runs in.")
    private String region = "";

    @Option(names = "--name", required = true, description = "The router's name, which must differ from every node id.")
    private String name = "";

    @Option(names = "--cluster-id", description = "Join only the cluster with this id. Default: that of the seeds.")
    private String clusterId = "";

    @Option(names = "--plaintext", description = "Run without TLS. Allowed only on loopback addresses.")
    private boolean plaintext;

    @Option(names = "--advertise", paramLabel = "HOST:PORT", description = "Where nodes reach it. Default: --listen.")
    private @Nullable String advertise;

    @Option(names = "--cluster", paramLabel = "NAME", description = "The value of cluster.name. Required with TLS.")
    private @Nullable String cluster;

    @Option(
            names = "--tls-certificate",
            paramLabel = "FILE",
            description = "PEM: names the router as skein://CLUSTER/router/REGION/NAME.")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "PEM: its private key.")
    private @Nullable Path key;

    @Option(names = "--tls-trust", paramLabel = "FILE", description = "PEM: the trusted CA certificates.")
    private @Nullable Path trust;

    @Option(names = "--tls-client-certificates", description = "Serve only clients that have a certificate.")
    private boolean clientCertificates;

    @Option(names = "--json", description = "Print the ready line as JSON.")
    private boolean json;

    private final PrintStream out;

    RouterProcessMain(PrintStream out) {
        this.out = out;
    }

    /** Runs the router. */
    public static void main(String[] args) {
        if (System.getProperty("logback.configurationFile") == null) {
            System.setProperty("logback.configurationFile", "logback-router.xml");
        }
        System.exit(new CommandLine(new RouterProcessMain(System.out)).execute(args));
    }

    @Override
    public Integer call() throws InterruptedException {
        SelfIdentity identity;
        Optional<RouterTls> tls;
        try {
            SelfIdentity.checkAddress("--listen", listen);
            seeds.forEach(seed -> SelfIdentity.checkAddress("--seeds", seed));
            SelfIdentity.checkAddress("--advertise", advertised());
            identity = new SelfIdentity(name, region, "", advertised(), advertised(), true);
            tls = tls();
        } catch (IllegalArgumentException | CredentialsException unusable) {
            System.err.println("router: " + unusable.getMessage());
            return BAD_USAGE;
        }
        CountDownLatch stopped = new CountDownLatch(1);
        try (RouterProcess process = RouterProcess.start(
                identity,
                new RouterProcess.Port(listen, tls),
                seeds,
                clusterId,
                other -> System.err.println("router: another process uses the name " + name))) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                process.close();
                stopped.countDown();
            }));
            out.println(ready());
            out.flush();
            stopped.await();
            return 0;
        } catch (IOException notBound) {
            System.err.println("router: cannot listen on " + listen + ": " + reason(notBound));
            return PORT_IN_USE;
        } finally {
            tls.ifPresent(RouterTls::close);
        }
    }

    private Optional<RouterTls> tls() throws CredentialsException {
        if (plaintext) {
            boolean files = certificate != null || key != null || trust != null || clientCertificates;
            Checks.check(!files, "--plaintext", "given", "either it or the --tls options");
            Stream.concat(Stream.of(listen, advertised()), seeds.stream())
                    .forEach(address -> Checks.check(
                            Loopback.isLoopback(address.substring(0, address.lastIndexOf(':'))),
                            "--plaintext",
                            address,
                            "loopback addresses only"));
            return Optional.empty();
        }
        CredentialFiles files = new CredentialFiles(
                required("--tls-certificate", certificate), required("--tls-key", key), required("--tls-trust", trust));
        PeerIdentity self = PeerIdentity.router(required("--cluster", cluster), region, name);
        return Optional.of(new RouterTls(files, self, clientCertificates));
    }

    private static <T> T required(String option, @Nullable T value) {
        if (value == null) {
            throw new IllegalArgumentException(Checks.text(option, "missing", "given, or --plaintext on loopback"));
        }
        return value;
    }

    private String advertised() {
        return advertise == null ? listen : advertise;
    }

    private String ready() {
        return json
                ? "{\"ready\":\"" + name + "\",\"region\":\"" + region + "\",\"listen\":\"" + listen + "\"}"
                : "ready router=" + name + " region=" + region + " listen=" + listen;
    }

    private static String reason(IOException failure) {
        return failure.getCause() == null
                ? failure.getMessage()
                : failure.getCause().getMessage();
    }

    /** The text of {@code --version}. */
    static final class Version implements CommandLine.IVersionProvider {

        @Override
        public String[] getVersion() {
            return new String[] {"Skein router " + SoftwareVersion.get()};
        }
    }
}
