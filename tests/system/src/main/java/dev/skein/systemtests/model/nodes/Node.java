package dev.skein.systemtests.model.nodes;

import dev.skein.client.Credential;
import dev.skein.client.SkeinClient;
import dev.skein.local.process.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** One node's addresses, and a client that talks to no other node. It outlives restarts of its server. */
public final class Node {

    public static final String ROOT_KEY = "root.0123456789abcdef0123456789abcdef";

    /** Part of every id, because JRaft refuses two nodes of one name in a JVM. */
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    private final Site site;
    private final String id;
    private final List<Integer> ports = Ports.free(3);
    private final Path directory;
    private @Nullable SkeinClient client;

    Node(Site site, Path parent) throws IOException {
        this.site = site;
        this.id = site.name().toLowerCase(Locale.ROOT).replace('_', '-') + "-" + NUMBERS.incrementAndGet();
        this.directory = parent.resolve(id);
    }

    public Site site() {
        return site;
    }

    public String id() {
        return id;
    }

    public Path directory() {
        return directory;
    }

    public String gateway() {
        return address(2);
    }

    /** Has the root key. */
    public synchronized SkeinClient client() {
        if (client == null) {
            client = connect(Credential.apiKey(ROOT_KEY));
        }
        return client;
    }

    public SkeinClient connect(Credential credential) {
        return SkeinClient.builder()
                .endpoints(address(1))
                .onlyGivenEndpoints(true)
                .followRoutes(false)
                .credential(credential)
                .requestTimeout(Calls.TIMEOUT.dividedBy(2))
                .publishTimeout(Calls.TIMEOUT)
                .closeTimeout(Duration.ofMillis(100))
                .build();
    }

    synchronized void closeClient() {
        if (client != null) {
            client.close();
        }
    }

    String peer() {
        return address(0);
    }

    /** As entries of a YAML mapping. */
    String identity() {
        return "id: %s, region: %s, zone: %s, peer: '%s', client: '%s'"
                .formatted(id, site.region, site.zone, peer(), address(1));
    }

    private String address(int port) {
        return "127.0.0.1:" + ports.get(port);
    }
}
