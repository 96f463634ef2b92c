package dev.skein.compatibility.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.skein.cli.SkeinCli;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The fields that {@code skein} prints with {@code --json}, collected by running its commands on a cluster. */
final class JsonFields {
    private final ProbedCluster cluster;
    private final SortedSet<String> fields = new TreeSet<>();

    private JsonFields(ProbedCluster cluster) {
        this.cluster = cluster;
    }

    static SortedSet<String> of(ProbedCluster cluster) throws IOException {
        JsonFields json = new JsonFields(cluster);
        json.messaging();
        json.groups();
        json.administration();
        json.backupAndDeletion();
        // The probe also runs on releases that have no rooms.
        if (SkeinCli.commandLine().getSubcommands().containsKey("rooms")) {
            json.rooms();
        }
        json.topology();
        json.drain();
        return json.fields;
    }

    private void messaging() throws IOException {
        // The third message makes retention leave a gap.
        for (int i = 0; i < 3; i++) {
            run("publish", "chat:a", "hello");
        }
        refused("publish --expected-last-serial=1 chat:a hello");
        refused("publish unknown:a hello");
        run("history", "--from-serial=1", "chat:a");
        run("subscribe", "--from-serial=1", "--until-caught-up", "chat:a");
        run("channels", "chat");
        run("dump", "chat/0");
    }

    private void groups() throws IOException {
        run("subscribe --pattern", "--from-serial=1", "--until-caught-up", "chat:*");
        run("groups create", "--channels=chat:*", "--from=earliest", "workers");
        run("consume", "--count=1", "workers");
        run("groups pause", "workers");
        run("groups reset", "--from=earliest", "--yes", "workers");
        run("groups resume", "workers");
        // Paused, so that it sends nothing.
        run("groups create", "--channels=chat:*", "--paused", "--webhook=" + ProbedCluster.WEBHOOK_URL, "hook");
        run("groups update", "--webhook-batch=1", "hook");
        run("groups list");
        run("groups describe", "hook");
        run("groups delete", "--yes", "hook");
    }

    private void administration() throws IOException {
        run("namespaces alter", "--presence=true", "chat");
        run("namespaces list");
        String key = run("keys create", "--allow=history=chat:*", "--expires-in=1h")
                .get(0)
                .path("id")
                .asText();
        run("keys revoke-tokens", "--subject=mallory");
        run("keys revoke-tokens", "--id=stolen");
        run("keys list");
        run("keys revoke", key);
        run("transfer", "chat/0", "b");
        run("routes");
        run("status", "--shards");
        run("namespaces create", "--shards=1", "other");
    }

    private void backupAndDeletion() throws IOException {
        String backup = cluster.directory().resolve("backup").toString();
        run("backup create", "--namespace=chat", "--keys", backup);
        record("backup verify", ProbedCluster.cli("backup verify --json", backup));
        run("backup restore", "--as=copy", backup);
        run("publish", "--message-key=k", "copy:a", "hello");
        run("history", "copy:a");
        run("delete", "--serial=3", "--notice=deleted", "--yes", "copy:a");
        run("purge", "--dry-run", "copy:a");
        run("purge", "--wait", "--yes", "copy:a");
        run("namespaces delete", "--dry-run", "copy");
        run("namespaces delete", "--yes", "copy");
        run("audit");
    }

    private void rooms() throws IOException {
        run("namespaces create", "--shards=1", "--preset=chat", "--participants", "teams");
        run("rooms create", "--as=ann", "--description={}", "teams:a");
        run("rooms update", "--open=true", "--hide-history=false", "teams:a");
        run("rooms add", "teams:a", "bob");
        run("rooms set-role", "teams:a", "bob", "moderator");
        run("rooms mute", "teams:a", "bob", "1h");
        run("publish", "teams:a", "42");
        run("rooms describe", "--as=bob", "teams:a");
        run("rooms participants", "teams:a");
        run("rooms list", "teams", "bob");
        run("rooms remove", "teams:a", "bob");
        run("rooms ban", "teams:a", "bob");
        run("rooms unban", "teams:a", "bob");
    }

    private void topology() throws IOException {
        run("regions add", "eu");
        run("regions list");
        run("regions remove", "eu");
        run("balancer pause");
        run("balancer set", "--moves-max=2");
        run("balancer resume");
        run("balancer status");
        run("plan", "--add-node=us/d", "--remove-node=c", "--moves");
        run("recover", "--dry-run");
    }

    private void drain() throws IOException {
        try (SkeinClient client = cluster.client()) {
            client.blocking().publish("chat:a", OutgoingMessage.of("a session to shed"));
            run("drain", "a");
            HttpSurface.awaitMetric(cluster, "skein_shed_sessions_total");
        }
    }

    private void refused(String command) {
        try {
            cluster.skeinOnce(command);
        } catch (IllegalStateException expected) {
            return;
        }
        throw new IllegalStateException("skein " + command + ": accepted (expected: refused)");
    }

    private List<JsonNode> run(String command, String... arguments) throws IOException {
        return record(command, cluster.skein(command, arguments));
    }

    private List<JsonNode> record(String command, String output) throws IOException {
        try (MappingIterator<JsonNode> values =
                new ObjectMapper().readerFor(JsonNode.class).readValues(output)) {
            List<JsonNode> printed = values.readAll();
            printed.forEach(value -> add("skein " + command + ": ", value));
            return printed;
        }
    }

    private void add(String path, JsonNode value) {
        if (value.isArray()) {
            value.forEach(item -> add(path + "[]", item));
        }
        for (var field : value.properties()) {
            fields.add(path + "." + field.getKey());
            add(path + "." + field.getKey(), field.getValue());
        }
    }
}
