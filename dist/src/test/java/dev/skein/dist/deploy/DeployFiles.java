package dev.skein.dist.deploy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Reads the files in {@code deploy/}. */
final class DeployFiles {

    static final ObjectMapper JSON = new ObjectMapper();

    private static final Pattern METRIC = Pattern.compile("\\bskein_\\w+");

    private DeployFiles() {}

    static Path path(String name) {
        return Path.of("../deploy", name).toAbsolutePath().normalize();
    }

    static String text(String name) {
        try {
            return Files.readString(path(name));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** A YAML or JSON file, with its anchors and merge keys resolved. */
    static JsonNode tree(String name) {
        return documents(text(name)).get(0);
    }

    static List<JsonNode> documents(String yaml) {
        return StreamSupport.stream(new Yaml().loadAll(yaml).spliterator(), false)
                .filter(document -> document != null)
                .<JsonNode>map(JSON::valueToTree)
                .toList();
    }

    static List<JsonNode> elements(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false).toList();
    }

    static List<String> strings(JsonNode array) {
        return elements(array).stream().map(JsonNode::asString).toList();
    }

    static List<String> alertQueries() {
        return tree("monitoring/alerts.yaml").findValuesAsString("expr");
    }

    /** The panels' queries, as Grafana sends them with all regions and nodes selected. */
    static List<String> dashboardQueries() {
        return tree("monitoring/dashboard.json").findValuesAsString("expr").stream()
                .map(query -> query.replace("$job", "skein")
                        .replace("$region", ".*")
                        .replace("$instance", ".*")
                        .replace("$__rate_interval", "5m"))
                .toList();
    }

    static List<String> metricsIn(String text) {
        return METRIC.matcher(text).results().map(MatchResult::group).toList();
    }
}
