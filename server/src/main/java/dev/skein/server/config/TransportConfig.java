package dev.skein.server.config;

import dev.skein.core.tls.CredentialFiles;
import java.time.Duration;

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
}
