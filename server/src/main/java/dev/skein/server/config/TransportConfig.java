package dev.skein.server.config;

import dev.skein.core.tls.CredentialFiles;
import dev.skein.core.tls.Loopback;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** How a node's connections are protected. There is no default: a node that isn't told doesn't start. */
public sealed interface TransportConfig {

    /** Not at all, which is allowed between processes of one machine only. */
    record Plaintext() implements TransportConfig {}

    /**
     * TLS 1.3; between nodes with certificates on both ends.
     *
     * @param files this node's certificate and key, and whose certificates it believes
     * @param clientCertificates what the client port asks of clients
     * @param reload how often the files are looked at
     */
    record Tls(CredentialFiles files, ClientCertificates clientCertificates, Duration reload)
            implements TransportConfig {}

    /** What the client port asks of clients. */
    enum ClientCertificates {
        /** A client may have none; one that it has must be good. */
        OPTIONAL,
        /** A client must have a good one. */
        REQUIRED
    }

    /** Values of the option {@code node.transport}. */
    enum Kind {
        TLS,
        PLAINTEXT
    }

    Duration RELOAD_DEFAULT = Duration.ofSeconds(10);

    /** What a node whose configuration doesn't say gets told. */
    String MISSING = "certificate, key and trust, PEM files that skein certificates can make;"
            + " or node.transport: plaintext, if all nodes are on loopback addresses";

    /**
     * Reads {@code transport} and {@code tls} of the node part.
     *
     * @param addresses all that the file names for peer and client ports
     */
    static TransportConfig read(Section node, Stream<String> addresses) {
        boolean plaintext = node.get(Options.TRANSPORT) == Kind.PLAINTEXT;
        Optional<Section> tls = node.optionalSection(Options.TLS);
        if (plaintext) {
            refuseOffLoopback(node, addresses);
            tls.ifPresent(
                    present -> node.refuse(Options.TLS, "present", "missing, because node.transport is plaintext"));
            return new Plaintext();
        }
        if (tls.isEmpty()) {
            node.refuse(Options.TLS, "missing", MISSING);
            return new Plaintext();
        }
        return tls(tls.get());
    }

    private static Tls tls(Section section) {
        return new Tls(
                new CredentialFiles(
                        section.get(Options.CERTIFICATE), section.get(Options.KEY), section.get(Options.TRUST)),
                section.get(Options.CLIENT_CERTIFICATES),
                section.get(Options.RELOAD));
    }

    private static void refuseOffLoopback(Section node, Stream<String> addresses) {
        addresses
                .filter(address -> !address.isEmpty() && !Loopback.isLoopback(Address.host(address)))
                .findFirst()
                .ifPresent(address -> node.refuse(
                        Options.TRANSPORT,
                        "plaintext",
                        "tls with node.tls, because " + address + " is not a loopback address"));
    }
}
