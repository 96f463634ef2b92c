package dev.skein.server.config;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Where the keys that verify an issuer's tokens come from. */
public sealed interface KeySource {

    /** A file with a JWK set. */
    record JwksFile(Path file) implements KeySource {}

    /**
     * A JWK set behind an HTTPS URL.
     *
     * @param trust the certificate authorities for that server; empty: those that Java trusts
     * @param refresh how often the set is fetched again
     */
    record JwksUrl(URI url, Optional<Path> trust, Duration refresh) implements KeySource {}

    /** A PEM file with one public key or certificate. */
    record PublicKeyFile(Path file) implements KeySource {}

    /** A shared HMAC secret of any length. */
    record SharedSecret(Secret secret) implements KeySource {}
}
