package dev.skein.server.config;

import dev.skein.core.tls.CredentialFiles;
import dev.skein.core.tls.Loopback;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The gateway for browsers and phones. On an address that isn't loopback its port is encrypted, or stands behind a proxy that encrypts.
 *
 * @param listen where it listens, host:port
 * @param origins web pages that may connect, {@code *} standing for any characters; clients that are no browsers aren't asked
 * @param tls empty: the port isn't encrypted
 * @param proxied whether a proxy stands before the port, which may let anybody in, also to a loopback address
 * @param advertised where browsers reach it; empty: where it listens
 * @param hooks the backend's endpoints that are asked about clients
 * @param hosts the host names that requests may use besides loopback and the gateway's own
 * @param subscriptionsMax of one connection
 */
public record EdgeConfig(
        String listen,
        List<String> origins,
        Optional<Tls> tls,
        boolean proxied,
        Optional<String> advertised,
        List<HookConfig> hooks,
        List<String> hosts,
        int subscriptionsMax) {

    public static final int SUBSCRIPTIONS_DEFAULT = 1_024;

    /** A port that is reached where it listens. */
    public EdgeConfig(String listen, List<String> origins, Optional<Tls> tls, boolean proxied) {
        this(listen, origins, tls, proxied, Optional.empty(), List.of(), List.of(), SUBSCRIPTIONS_DEFAULT);
    }

    /**
     * The port's TLS.
     *
     * @param files the certificate that clients see, and its key; nobody's certificates are asked for
     * @param reload how often the files are looked at
     */
    public record Tls(CredentialFiles files, Duration reload, boolean allowsTls12) {}

    public EdgeConfig listeningOn(String address) {
        return new EdgeConfig(address, origins, tls, proxied, advertised, hooks, hosts, subscriptionsMax);
    }

    public Optional<AdvertisedUrl> advertisedUrl() {
        return advertised.flatMap(AdvertisedUrl::parse);
    }

    /** The listed host names, and those of the addresses at which the gateway listens and is advertised. */
    public List<String> hostNames() {
        Stream<String> addresses =
                Stream.concat(Stream.of(listen), advertisedUrl().map(AdvertisedUrl::address).stream());
        Stream<String> own = addresses.map(address -> address.substring(0, address.lastIndexOf(':')));
        return Stream.concat(hosts.stream(), own).toList();
    }

    /** The advertised path prefix; empty if there is none. */
    public String pathPrefix() {
        return advertisedUrl().map(AdvertisedUrl::path).orElse("");
    }

    /** Whether others than processes of this machine may reach the port. */
    public boolean isReachable() {
        return proxied || !Loopback.isLoopback(Address.host(listen));
    }

    /** Whether clients may be told its address: it is advertised, or they are on this machine. */
    public boolean isListed() {
        return advertised.isPresent() || !isReachable();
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
