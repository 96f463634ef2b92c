package dev.skein.server.config;

import dev.skein.core.tls.CredentialFiles;
import dev.skein.core.tls.Loopback;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads how a node's ports are protected, and {@code node.edge}. */
final class PortReader {
    private PortReader() {}

    /**
     * Reads {@code transport} and {@code tls} of the node part.
     *
     * @param addresses all that the file names for peer and client ports
     */
    static TransportConfig transport(Section node, Stream<String> addresses) {
        boolean plaintext = node.get(Options.TRANSPORT) == TransportConfig.Kind.PLAINTEXT;
        Optional<Section> tls = node.optionalSection(Options.TLS);
        if (plaintext) {
            refuseOffLoopback(node, addresses);
            tls.ifPresent(
                    present -> node.refuse(Options.TLS, "present", "missing, because node.transport is plaintext"));
            return new TransportConfig.Plaintext();
        }
        if (tls.isEmpty()) {
            node.refuse(Options.TLS, "missing", TransportConfig.MISSING);
            return new TransportConfig.Plaintext();
        }
        return tls(tls.get());
    }

    private static TransportConfig.Tls tls(Section section) {
        return new TransportConfig.Tls(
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

    /** @param controlled whether {@code node.access} is set */
    static EdgeConfig edge(Section section, boolean controlled) {
        Optional<EdgeConfig.Tls> tls = section.optionalSection(Options.EDGE_TLS).map(PortReader::edgeTls);
        EdgeConfig.Transport transport = section.get(
                Options.EDGE_TRANSPORT, tls.isPresent() ? EdgeConfig.Transport.TLS : EdgeConfig.Transport.PLAINTEXT);
        if (tls.isPresent() && transport != EdgeConfig.Transport.TLS) {
            String cause = section.name(Options.EDGE_TRANSPORT) + " is "
                    + transport.name().toLowerCase(Locale.ROOT);
            section.refuse(Options.EDGE_TLS, "present", "missing, because " + cause);
        } else if (tls.isEmpty() && transport == EdgeConfig.Transport.TLS) {
            section.refuse(Options.EDGE_TLS, "missing", "certificate and key, PEM files");
        }
        boolean anywhere = transport != EdgeConfig.Transport.PLAINTEXT;
        Option<String> listen = Options.LISTEN.restricted(
                text -> Address.isValid(text) && (anywhere || Loopback.isLoopback(Address.host(text))),
                Address.EXPECTED + " on loopback; elsewhere with node.edge.tls, or with node.edge.transport:"
                        + " proxied behind a proxy that encrypts");
        String address = section.get(listen.required());
        List<String> origins = section.texts(Options.ORIGINS);
        Optional<String> advertised = section.find(Options.EDGE_ADVERTISED);
        List<HookConfig> hooks = HookReader.readAll(section, controlled);
        if (hooks.stream().anyMatch(hook -> hook.format().httpHeaders().contains("cookie"))) {
            origins.stream()
                    .filter(origin -> origin.matches("(?i)([a-z]+://)?\\*+(:[\\d*]+)?"))
                    .forEach(origin -> section.refuse(
                            Options.ORIGINS,
                            origin,
                            "your own sites, because a hook forwards cookies and any page could act as its visitor"));
        }
        return new EdgeConfig(
                address,
                origins,
                tls,
                transport == EdgeConfig.Transport.PROXIED,
                advertised,
                hooks,
                section.texts(Options.HOSTS),
                section.get(Options.EDGE_SUBSCRIPTIONS_MAX).intValue());
    }

    private static EdgeConfig.Tls edgeTls(Section section) {
        return new EdgeConfig.Tls(
                new CredentialFiles(section.get(Options.EDGE_CERTIFICATE), section.get(Options.EDGE_KEY), null),
                section.get(Options.EDGE_RELOAD),
                section.get(Options.EDGE_VERSION_MIN).equals("1.2"));
    }
}
