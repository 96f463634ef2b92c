package dev.skein.compatibility.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.skein.core.testing.Eventually;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.Address;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What nodes serve over HTTP: routes and metrics. */
final class HttpSurface {
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(skein_\\w+)(\\S*) ");
    private static final Pattern DOCUMENTED = Pattern.compile("(?m)^- `(skein_\\w+)(\\S*)`");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

    /** These are named after the JVM's collectors and memory pools, which differ between JVMs. */
    private static final Pattern JVM_SPECIFIC = Pattern.compile("skein_jvm_(gc|memory_pools)_.*");

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final String WEBSOCKET_HEADERS = """
            Connection: Upgrade\r
            Upgrade: websocket\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
            """;

    private HttpSurface() {}

    /** Prometheus names, each alone and with each of its labels. */
    static SortedSet<String> metrics(ProbedCluster cluster) throws IOException {
        SortedSet<String> names = new TreeSet<>();
        for (SkeinServer server : cluster.servers()) {
            Matcher sample = SAMPLE.matcher(metricsPage(server));
            while (sample.find()) {
                String name = sample.group(1);
                names.add(name);
                LABEL.matcher(sample.group(2)).results().forEach(label -> names.add(name + "{" + label.group(1) + "}"));
            }
        }
        names.removeIf(JVM_SPECIFIC.asMatchPredicate());
        return names;
    }

    /** The names and labels in the generated reference. It also has those that need a hook, a webhook or a failure. */
    static SortedSet<String> documentedMetrics(Path checkout) throws IOException {
        SortedSet<String> names = new TreeSet<>();
        Matcher entry = DOCUMENTED.matcher(Files.readString(checkout.resolve("docs/reference/metrics.md")));
        while (entry.find()) {
            names.add(entry.group(1));
            Stream.of(entry.group(2).split("[{,}]"))
                    .filter(label -> !label.isEmpty())
                    .forEach(label -> names.add(entry.group(1) + "{" + label + "}"));
        }
        names.removeIf(JVM_SPECIFIC.asMatchPredicate());
        return names;
    }

    /** For a metric that is registered in the background. */
    static void awaitMetric(ProbedCluster cluster, String name) {
        Eventually.eventually(() -> {
            if (!metrics(cluster).contains(name)) {
                throw new AssertionError("metric " + name + ": missing (expected: present)");
            }
        });
    }

    /** Returns the candidates, each {@code edge|metrics METHOD PATH}, whose response is neither 404 nor 405. */
    static SortedSet<String> routes(ProbedCluster cluster, List<String> candidates) throws IOException {
        SkeinServer server = cluster.servers().get(0);
        SortedSet<String> served = new TreeSet<>();
        for (String route : candidates) {
            String[] words = route.split(" ", 3);
            String address = (words[0].equals("edge") ? server.edgeAddress() : server.metricsAddress()).orElseThrow();
            if (isServed(address, words[1], words[2])) {
                served.add(route);
            }
        }
        return served;
    }

    /** Streaming transports respond only to a complete handshake or a first command, so the request has both. */
    private static boolean isServed(String address, String method, String path) throws IOException {
        String upgrade = path.endsWith("websocket") ? WEBSOCKET_HEADERS : "";
        String body = method.equals("POST") && path.startsWith("/connection/") ? "{\"id\":1,\"connect\":{}}" : "";
        String request = method + " " + path + " HTTP/1.1\r\nHost: " + address + "\r\n" + upgrade + "Content-Length: "
                + body.length() + "\r\n\r\n" + body;
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(Address.socket(address));
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            String status = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
            return status != null && !status.matches("HTTP/1.1 40[45].*");
        }
    }

    private static String metricsPage(SkeinServer server) throws IOException {
        URI uri = URI.create("http://" + server.metricsAddress().orElseThrow() + "/metrics");
        URLConnection request = uri.toURL().openConnection(Proxy.NO_PROXY);
        request.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream page = request.getInputStream()) {
            return new String(page.readAllBytes(), UTF_8);
        }
    }
}
