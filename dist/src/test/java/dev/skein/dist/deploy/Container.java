package dev.skein.dist.deploy;

import static dev.skein.dist.deploy.Slowly.eventually;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stands in for a container. Its files, commands and variables are the deployed ones, with two replacements: the
 * container's own directories move below a temporary one, and 0.0.0.0 becomes its loopback address.
 */
final class Container {

    private static final Pattern OWN_DIRECTORY = Pattern.compile("/etc/skein|/var/lib/skein|/run/(skein|kubernetes)");
    private static final int PROBE_MILLIS = 5_000;

    private final Host host;
    private final Path root;
    private final String address;
    private final Map<String, String> environment = new HashMap<>();

    /** A container with a new address. It has the files of an earlier one with that name. */
    Container(Host host, String name) {
        this.host = host;
        this.root = host.directory().resolve(name);
        this.address = host.newAddress();
    }

    String address() {
        return address;
    }

    Path path(String inside) {
        return Path.of(root + inside);
    }

    void write(String inside, String text) throws IOException {
        Files.createDirectories(path(inside).getParent());
        Files.writeString(path(inside), remap(text));
    }

    void set(String variable, String value) {
        environment.put(variable, remap(value));
    }

    Host.Running start(List<String> command) throws IOException {
        return host.start(command.stream().map(this::remap).toList(), environment);
    }

    /** Waits until a readiness probe passes. */
    void awaitReady(Host.Running node, int port, String path) {
        eventually(() -> assertTrue(!node.process().isAlive() || status(port, path) == 200, node::output));
        assertTrue(node.process().isAlive(), node::output);
    }

    /** The HTTP status; 0 if there is no response. */
    int status(int port, String path) {
        try {
            HttpURLConnection connection = (HttpURLConnection)
                    URI.create("http://" + address + ":" + port + path).toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(PROBE_MILLIS);
            connection.setReadTimeout(PROBE_MILLIS);
            try {
                return connection.getResponseCode();
            } finally {
                connection.disconnect();
            }
        } catch (IOException notListening) {
            return 0;
        }
    }

    private String remap(String text) {
        return OWN_DIRECTORY
                .matcher(text.replace("0.0.0.0", address))
                .replaceAll(Matcher.quoteReplacement(root.toString()) + "$0");
    }
}
