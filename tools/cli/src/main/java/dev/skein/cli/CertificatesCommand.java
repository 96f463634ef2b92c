package dev.skein.cli;

import dev.skein.cli.certificates.CertificateAuthority;
import dev.skein.cli.certificates.CertificateRequest;
import dev.skein.cli.certificates.CertifiedKey;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Makes an authority and certificates to try TLS with. */
@Command(
        name = "certificates",
        description = {
            "Creates a certificate authority (CA) and certificates for nodes and clients, for trying TLS.",
            "An existing CA in the directory (ca.pem, ca-key.pem) is reused.",
            "Certificates are reissued on every run, and running nodes load them without a restart.",
            "Not for production: the CA's private key is stored beside the other files."
        },
        footer = {
            "",
            "Example:",
            "  skein certificates --directory tls --cluster demo \\",
            "    --node us/us-a=10.0.1.1 --node eu/eu-a=10.0.2.1,eu-a.example --client alice",
            "writes tls/ca.pem (node.tls.trust), tls/us-a.pem and tls/us-a-key.pem (node.tls.certificate and key), ..."
        })
final class CertificatesCommand implements Callable<Integer> {

    private static final String AUTHORITY = "ca";
    private static final Duration AUTHORITY_VALID = Duration.ofDays(3_650);
    /** Clocks of other machines may be behind. */
    private static final Duration BACKDATED = Duration.ofMinutes(10);

    private static final String LOOPBACK = "127.0.0.1,localhost";
    /** A host may begin with a wildcard label. */
    private static final String HOST = "(?:\\*\\.)?[A-Za-z0-9._:-]+";

    private static final String HOSTS = "(?:=(" + HOST + "(?:," + HOST + ")*),?)?";
    private static final Pattern CLUSTER = Pattern.compile("[a-z][a-z0-9-]{0,31}");
    private static final Pattern NODE = Pattern.compile("([a-z0-9][a-z0-9-]{0,31})/([a-z][a-z0-9-]{0,62})" + HOSTS);
    private static final Pattern GATEWAY = Pattern.compile("([a-z0-9][a-z0-9-]{0,31})" + HOSTS);
    private static final Pattern CLIENT = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,126}");

    @Option(
            names = "--directory",
            required = true,
            paramLabel = "DIRECTORY",
            description = "Directory for the files; created if it is missing.")
    private @Nullable Path directory;

    @Option(names = "--cluster", required = true, paramLabel = "NAME", description = "The value of cluster.name.")
    private String cluster = "";

    @Option(
            names = "--node",
            paramLabel = "REGION/ID[=HOST,...]",
            description = "Issue a certificate for this node and its host names or addresses. Default hosts: "
                    + LOOPBACK + ".")
    private List<String> nodes = List.of();

    @Option(
            names = "--gateway",
            paramLabel = "REGION[=HOST,...]",
            description = "Issue the certificate that all gateway-only nodes of this region share, as"
                    + " gateway-REGION.pem. A host may begin with '*.'.")
    private List<String> gateways = List.of();

    @Option(
            names = "--router",
            paramLabel = "REGION/NAME[=HOST,...]",
            description = "Issue a certificate for this standalone router.")
    private List<String> routers = List.of();

    @Option(names = "--client", paramLabel = "NAME", description = "Issue a certificate for this client.")
    private List<String> clients = List.of();

    @Option(
            names = "--days",
            paramLabel = "DAYS",
            defaultValue = "90",
            description = "Validity of the certificates. Default: 90. The CA is valid for ten years.")
    private int days;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean help;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        check(
                CLUSTER.matcher(cluster).matches(),
                "--cluster",
                cluster,
                "up to 32 lower-case letters, digits and hyphens");
        check(days >= 1 && days <= 3_650, "--days", Integer.toString(days), "1 to 3650");
        nodes.forEach(node -> check(NODE.matcher(node).matches(), "--node", node, "REGION/ID or REGION/ID=HOST,..."));
        routers.forEach(router ->
                check(NODE.matcher(router).matches(), "--router", router, "REGION/NAME or REGION/NAME=HOST,..."));
        gateways.forEach(gateway ->
                check(GATEWAY.matcher(gateway).matches(), "--gateway", gateway, "REGION or REGION=HOST,..."));
        clients.forEach(
                client -> check(CLIENT.matcher(client).matches(), "--client", client, "letters, digits and ._@-"));
        Stream.concat(Stream.concat(nodes.stream(), routers.stream()).map(CertificatesCommand::idOf), clients.stream())
                .forEach(name -> check(!name.equals(AUTHORITY), "name", name, "another one; ca.pem is the CA's file"));
        Path into = Objects.requireNonNull(directory);
        Files.createDirectories(into);
        Instant from = Instant.now().minus(BACKDATED);
        CertificateAuthority authority = authority(into, from);
        for (String node : nodes) {
            write(authority.issue(nodeRequest("node", node, from)), into, idOf(node));
        }
        for (String router : routers) {
            write(authority.issue(nodeRequest("router", router, from)), into, idOf(router));
        }
        for (String gateway : gateways) {
            write(authority.issue(gatewayRequest(gateway, from)), into, gatewayFile(gateway));
        }
        for (String client : clients) {
            write(authority.issue(clientRequest(client, from)), into, client);
        }
        return 0;
    }

    private CertificateAuthority authority(Path into, Instant from) throws IOException {
        if (Files.exists(CertifiedKey.certificateFile(into, AUTHORITY))) {
            return CertificateAuthority.read(into, AUTHORITY);
        }
        CertificateAuthority made =
                CertificateAuthority.create("Skein development " + cluster, from, from.plus(AUTHORITY_VALID));
        write(made.certified(), into, AUTHORITY);
        return made;
    }

    private CertificateRequest nodeRequest(String role, String node, Instant from) {
        Matcher parts = NODE.matcher(node);
        parts.matches();
        String hosts = parts.group(3) == null ? LOOPBACK : parts.group(3);
        String uri = "skein://" + cluster + "/" + role + "/" + parts.group(1) + "/" + parts.group(2);
        return new CertificateRequest(
                parts.group(2), List.of(uri), Arrays.asList(hosts.split(",")), true, from, until(from));
    }

    private CertificateRequest gatewayRequest(String gateway, Instant from) {
        String[] parts = gateway.split("=", 2);
        String hosts = parts.length == 1 ? LOOPBACK : parts[1];
        String uri = "skein://" + cluster + "/gateway/" + parts[0];
        return new CertificateRequest(
                gatewayFile(gateway), List.of(uri), Arrays.asList(hosts.split(",")), true, from, until(from));
    }

    private static String gatewayFile(String gateway) {
        return "gateway-" + gateway.split("=", 2)[0];
    }

    private CertificateRequest clientRequest(String client, Instant from) {
        String uri = "skein://" + cluster + "/client/" + client;
        return new CertificateRequest(client, List.of(uri), List.of(), false, from, until(from));
    }

    private Instant until(Instant from) {
        return from.plus(BACKDATED).plus(Duration.ofDays(days));
    }

    private static String idOf(String node) {
        Matcher parts = NODE.matcher(node);
        parts.matches();
        return parts.group(2);
    }

    private void write(CertifiedKey key, Path into, String name) throws IOException {
        key.write(into, name);
        PrintWriter out = spec.commandLine().getOut();
        out.println(CertifiedKey.certificateFile(into, name) + "  " + CertifiedKey.keyFile(into, name));
        out.flush();
    }

    private static void check(boolean holds, String name, String value, String expected) {
        if (!holds) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: " + expected + ")");
        }
    }
}
