package dev.skein.server.config;

import dev.skein.core.tls.CredentialFiles;
import dev.skein.core.tls.Loopback;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The gateway for browsers and phones. On an address that isn't loopback its port is encrypted, or stands behind a proxy that encrypts.
 *
 * @param listen where it listens, host:port
 * @param origins web pages that may connect, {@code *} standing for any characters; clients that are no browsers aren't asked
 * @param tls empty: the port isn't encrypted
 * @param proxied whether a proxy stands before the port, which may let anybody in, also to a loopback address
 * @param advertised where browsers reach it; empty: where it listens
 * @param hooks the backend's endpoints that are asked about clients
 * @param hosts the host names that requests may use besides loopback; empty: any
 */
public record EdgeConfig(
        String listen,
        List<String> origins,
        Optional<Tls> tls,
        boolean proxied,
        Optional<String> advertised,
        List<HookConfig> hooks,
        List<String> hosts) {

    /** A port that is reached where it listens. */
    public EdgeConfig(String listen, List<String> origins, Optional<Tls> tls, boolean proxied) {
        this(listen, origins, tls, proxied, Optional.empty(), List.of(), List.of());
    }

    /**
     * TLS 1.3.
     *
     * @param files the certificate that clients see, and its key; nobody's certificates are asked for
     * @param reload how often the files are looked at
     */
    public record Tls(CredentialFiles files, Duration reload) {

        private static Tls read(Section section) {
            return new Tls(
                    new CredentialFiles(section.get(Options.EDGE_CERTIFICATE), section.get(Options.EDGE_KEY), null),
                    section.get(Options.EDGE_RELOAD));
        }
    }

    /** @param controlled whether {@code node.access} is set */
    static EdgeConfig read(Section section, boolean controlled) {
        Optional<Tls> tls = section.optionalSection(Options.EDGE_TLS).map(Tls::read);
        Transport transport =
                section.get(Options.EDGE_TRANSPORT, tls.isPresent() ? Transport.TLS : Transport.PLAINTEXT);
        if (tls.isPresent() && transport != Transport.TLS) {
            String cause = section.name(Options.EDGE_TRANSPORT) + " is "
                    + transport.name().toLowerCase(Locale.ROOT);
            section.refuse(Options.EDGE_TLS, "present", "missing, because " + cause);
        } else if (tls.isEmpty() && transport == Transport.TLS) {
            section.refuse(Options.EDGE_TLS, "missing", "certificate and key, PEM files");
        }
        boolean anywhere = transport != Transport.PLAINTEXT;
        Option<String> listen = Options.LISTEN.restricted(
                text -> Address.isValid(text) && (anywhere || Loopback.isLoopback(Address.host(text))),
                Address.EXPECTED + " on loopback; elsewhere with node.edge.tls, or with node.edge.transport:"
                        + " proxied behind a proxy that encrypts");
        String address = section.get(listen.required());
        List<String> origins = section.texts(Options.ORIGINS);
        Optional<String> advertised = section.find(Options.EDGE_ADVERTISED);
        List<HookConfig> hooks = HookConfig.readAll(section, controlled);
        if (hooks.stream().anyMatch(hook -> hook.format().httpHeaders().contains("cookie"))) {
            origins.stream()
                    .filter(origin -> origin.matches("(?i)([a-z]+://)?\\*+(:[\\d*]+)?"))
                    .forEach(origin -> section.refuse(
                            Options.ORIGINS,
                            origin,
                            "your own sites, because a hook forwards cookies and any page could act as its visitor"));
        }
        return new EdgeConfig(
                address, origins, tls, transport == Transport.PROXIED, advertised, hooks, section.texts(Options.HOSTS));
    }

    /** Whether others than processes of this machine may reach the port. */
    public boolean isReachable() {
        return proxied || !Loopback.isLoopback(Address.host(listen));
    }

    /** How connections are protected. */
    enum Transport {
        TLS,
        /** Not at all. */
        PLAINTEXT,
        /** By a proxy before the port. */
        PROXIED
    }
}
