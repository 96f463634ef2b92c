package dev.skein.local.launch;

import dev.skein.cli.certificates.CertificateAuthority;
import dev.skein.cli.certificates.CertificateRequest;
import dev.skein.cli.certificates.CertifiedKey;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** A short-lived certificate authority for servers on the loopback address, with its PEM files. */
public final class Certificates {

    private static final String AUTHORITY = "ca";

    private final Instant from = Instant.now().minus(Duration.ofMinutes(10));
    private final Instant until = from.plus(Duration.ofDays(7));
    private final CertificateAuthority authority = CertificateAuthority.create("Skein local", from, until);
    private final Path directory;

    /** The files of one server. */
    public record Issued(Path certificate, Path key) {}

    /** Writes the authority's files below this directory. */
    public Certificates(Path parent) throws IOException {
        directory = Files.createDirectories(parent.resolve("tls")).toAbsolutePath();
        authority.certified().write(directory, AUTHORITY);
    }

    /** The authority's certificate. */
    public Path trust() {
        return CertifiedKey.certificateFile(directory, AUTHORITY);
    }

    /** Issues a certificate for a server on the loopback address. */
    public Issued issue(String name, List<String> uris) throws IOException {
        authority
                .issue(new CertificateRequest(name, uris, List.of("127.0.0.1", "localhost"), true, from, until))
                .write(directory, name);
        return new Issued(CertifiedKey.certificateFile(directory, name), CertifiedKey.keyFile(directory, name));
    }

    /** Changes the nodes' written configurations from plaintext to TLS. Gateways stay plaintext. */
    public void secure(ClusterState state, ClusterDirectory cluster) throws IOException {
        YAMLMapper yaml = new YAMLMapper();
        for (NodeRecord node : state.nodes()) {
            String identity = "skein://" + state.plan().name() + "/node/" + node.region() + "/" + node.id();
            Issued own = issue(node.id(), List.of(identity));
            File file = cluster.config(node.id()).toFile();
            try {
                JsonNode config = yaml.readTree(file);
                ((ObjectNode) config.get("node"))
                        .remove(List.of("transport"))
                        .putObject("tls")
                        .put("certificate", own.certificate().toString())
                        .put("key", own.key().toString())
                        .put("trust", trust().toString());
                yaml.writeValue(file, config);
            } catch (JacksonIOException failed) {
                throw failed.getCause();
            }
        }
    }
}
