package dev.skein.systemtests.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Lists;
import dev.skein.client.Credential;
import dev.skein.client.FoldedMessage;
import dev.skein.client.FoldedPage;
import dev.skein.client.FoldedQuery;
import dev.skein.client.SkeinClient;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.client.groups.Webhook;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.launch.NodeLaunch;
import dev.skein.local.process.Ports;
import dev.skein.local.process.Progress;
import dev.skein.systemtests.faults.browsers.ClientJs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The example chat with its own node configuration, on three regions. */
final class ChatExample implements AutoCloseable {
    private static final List<String> REGIONS = List.of("us", "eu", "ap");
    private static final ObjectReader JSON = new ObjectMapper().readerFor(JsonNode.class);
    private static final List<String> FILES =
            List.of("package.json", "package-lock.json", "node.yaml", "rules.js", "server", "page");
    private static final Map<String, Object> NAMESPACE = Map.of(
            "changes",
            true,
            "payload",
            "json",
            "rooms",
            Map.of("participants", true),
            "presence",
            Map.of("enabled", true));

    private final String port = String.valueOf(Ports.free(1).get(0));
    private final Map<String, String> variables = Map.of(
            "PORT",
            port,
            "SKEIN_TOKEN_SECRET",
            "t".repeat(32),
            "SKEIN_OPERATOR_KEY",
            "o".repeat(32),
            "SKEIN_API_KEY",
            "k".repeat(32),
            "SKEIN_WEBHOOK_SECRET",
            "whsec_" + "A".repeat(32),
            "SESSION_SECRET",
            "s".repeat(32));

    final String url = "http://127.0.0.1:" + port;
    LocalCluster cluster;
    SkeinClient operator;
    private Process backend;

    ChatExample() throws IOException {}

    void start(Path data) throws Exception {
        start(data, Optional.empty());
    }

    /** @param proxy the only way to the gateways; started here */
    void start(Path data, Optional<Proxy> proxy) throws Exception {
        Path example = data.resolve("examples/chat");
        ClientJs.build(data.resolve("client-js"));
        ClientJs.install("examples/chat", FILES, example);
        String settings = Pattern.compile("\\$\\{(\\w+)}")
                .matcher(Files.readString(example.resolve("node.yaml")))
                .replaceAll(name -> variables.get(name.group(1)));
        if (proxy.isPresent()) {
            settings = settings.replace(
                    "\nedge:\n", "\nedge:\n  advertised: " + proxy.get().url() + "\n");
        }
        cluster = LocalCluster.start(
                ClusterPlan.of(REGIONS, 1, "close", 1)
                        .withNamespaces(List.of(new NamespacePlan("chat", 2, "REGION", "us", NAMESPACE)))
                        .withLaunch(NodeLaunch.small()
                                .withNodeSettings(new YAMLMapper().readValue(settings, new TypeReference<>() {}))),
                data.resolve("cluster"),
                Progress.silent());
        cluster.waitUntilAllLed(Duration.ofMinutes(1));
        operator = SkeinClient.builder()
                .endpoints(cluster.endpoints("ap"))
                .followRoutes(false)
                .credential(Credential.apiKey(variables.get("SKEIN_OPERATOR_KEY")))
                .build();
        Webhook bot = Webhook.to(url + "/hooks/messages").withSecret(variables.get("SKEIN_WEBHOOK_SECRET"));
        operator.groups()
                .create(GroupSpec.of("bot", "chat:*").withWebhook(bot), GroupStart.earliest())
                .join();
        List<String> edges =
                cluster.state().nodes().stream().map(each -> each.edge()).toList();
        if (proxy.isPresent()) {
            proxy.get().start(data.resolve("proxy"), edges);
        }
        startBackend(
                example,
                proxy.map(Proxy::url)
                        .orElse(edges.stream().map(edge -> "http://" + edge).collect(Collectors.joining(","))));
    }

    private void startBackend(Path example, String gateways) throws IOException {
        ProcessBuilder node = new ProcessBuilder("node", "server/main.js")
                .directory(example.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        node.environment().putAll(variables);
        node.environment().put("SKEIN_GATEWAYS", gateways);
        backend = node.start();
        assertEquals("The chat is at " + url + "/", backend.inputReader().readLine());
    }

    /** A room's folded history as {@code serial author text reaction count}. */
    List<String> folded(String channel) throws IOException {
        List<String> lines = new ArrayList<>();
        for (var query = Optional.of(FoldedQuery.newest(channel)); query.isPresent(); ) {
            FoldedPage page = operator.blocking().foldedHistory(query.get());
            for (FoldedMessage message : Lists.reverse(page.messages())) {
                lines.add(0, line(message));
            }
            query = page.older();
        }
        return lines;
    }

    private static String line(FoldedMessage folded) throws IOException {
        StringBuilder line = new StringBuilder(
                folded.serial() + " " + folded.message().author().orElseThrow().user() + " ");
        try (MappingIterator<JsonNode> parts = JSON.readValues(folded.text())) {
            parts.forEachRemaining(part -> line.append(part.path("text").asString()));
        }
        folded.reactions().forEach(total -> line.append(" " + total.reaction() + " " + total.count()));
        return line.toString();
    }

    @Override
    public void close() {
        Optional.ofNullable(backend).ifPresent(Process::destroyForcibly);
        Optional.ofNullable(operator).ifPresent(SkeinClient::close);
        Optional.ofNullable(cluster).ifPresent(LocalCluster::close);
    }
}
