package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.CaseFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tries every row of {@code access/matrix.txt} with a key that may do everything in one tenant, against another. */
@Timeout(240)
class TenantAccessIT {

    private static final String OWN = "members";

    /**
     * The routes that a tenant's admin may call, by their last word, each with a request about the tenant {@code chat}.
     * KEY is the id of a key of that tenant.
     */
    private static final Map<String, String> CONFINED = Map.ofEntries(
            Map.entry("alter_namespace", "{'name':'chat','retention':{}}"),
            Map.entry("list_namespaces", "{'name':'chat'}"),
            Map.entry("get_usage", "{'namespace':'chat'}"),
            Map.entry(
                    "create_key",
                    "{'key':{'capabilities':[{'channels':'chat:*','permissions':['PERMISSION_HISTORY']}]}}"),
            Map.entry("list_keys", "{'namespace':'chat'}"),
            Map.entry("revoke_key", "{'id':'KEY'}"),
            Map.entry("revoke_tokens", "{'revocation':{'subject':'ann','namespace':'chat'}}"),
            Map.entry("read_audit", "{'namespace':'chat'}"),
            Map.entry("create_group", "{'spec':{'name':'members.spy','channels':'chat:*'}}"),
            Map.entry("list_groups", "{'namespace':'chat'}"),
            Map.entry("describe_group", "{'name':'chat.jobs'}"),
            Map.entry("reset_group", "{'name':'chat.jobs','start':{'latest':true}}"),
            Map.entry("pause_group", "{'name':'chat.jobs'}"),
            Map.entry("resume_group", "{'name':'chat.jobs'}"),
            Map.entry("update_group", "{'name':'chat.jobs'}"),
            Map.entry("update_webhook", "{'name':'chat.jobs'}"),
            Map.entry("retry_messages", "{'name':'chat.jobs'}"),
            Map.entry("skip_message", "{'name':'chat.jobs','channel':'chat:a','serial':1}"),
            Map.entry("delete_group", "{'name':'chat.jobs'}"));

    /** The same for the server API. */
    private static final Map<String, String> STEERING = Map.of(
            "subscribe", "{'user':'ann','channel':'chat:a'}",
            "unsubscribe", "{'user':'ann','channel':'chat:a'}",
            "disconnect", "{'user':'ann','namespace':'chat'}",
            "revoke_tokens", "{'user':'ann','namespace':'chat'}",
            "erase_user", "{'user':'ann','namespace':'chat'}");

    private static AccessCluster cluster;
    private static String tenant;
    private static String otherKey;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new AccessCluster(directory, _ -> "{'result':{}}");
        String everything = "subscribe publish history presence delete import admin audit";
        tenant = cluster.key(everything, OWN + ":*");
        otherKey = AccessCluster.bare(cluster.key(everything, "chat:*")).replaceFirst("\\..*", "");
        for (String name : List.of("chat", "chat.jobs", "rooms")) {
            cluster.asRoot(
                    "Groups/CreateGroup",
                    "spec {name: '%s' channels: '%s:idle'}".formatted(name, name.replace(".jobs", "")));
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void noRouteReachesAnotherTenantsChannelsOrTheCluster() throws IOException {
        List<String> allowed = new ArrayList<>();
        for (AccessRow row : AccessRow.all()) {
            boolean general = List.of("open", "login", "staff").containsAll(row.needs())
                    && !row.request().contains("'namespace'");
            if (general || isConfined(row)) {
                continue;
            }
            for (AccessCluster.Node node : List.of(cluster.storage, cluster.gateway)) {
                try (AccessProbe probe =
                        row.as("ann").start(node, tenant, row.needsRoom() ? "rooms:ready" : "chat:ready", "1")) {
                    if (row.succeeds(probe)) {
                        allowed.add(row + " at " + node.server.id() + ": " + probe);
                    }
                } catch (AssertionError neither) {
                    allowed.add(row + ": " + neither.getMessage());
                }
            }
        }
        assertEquals("", String.join("\n", allowed));
    }

    @Test
    void aTenantsOwnRoutesRefuseToNameAnother() {
        for (AccessCluster.Node node : List.of(cluster.storage, cluster.gateway)) {
            CONFINED.forEach((name, request) -> {
                try (AccessProbe probe = post(node, "/api/admin/" + name, request.replace("KEY", otherKey))) {
                    probe.await("HTTP/1.1 40[34]");
                }
            });
            STEERING.forEach((name, request) -> {
                try (AccessProbe probe = post(node, "/api/" + name, request)) {
                    assertFalse(probe.gets("\"result\""), name);
                }
            });
            try (AccessProbe probe = post(node, "/console/api/group", "{'name':'chat.jobs'}")) {
                probe.await("HTTP/1.1 404");
            }
        }
    }

    @Test
    void aTenantsListsShowNoOther() {
        for (String route : List.of(
                "/api/admin/list_namespaces",
                "/api/admin/get_usage",
                "/api/admin/list_keys",
                "/api/admin/list_groups",
                "/console/api/namespaces",
                "/console/api/groups")) {
            try (AccessProbe probe = post(cluster.gateway, route, "{}")) {
                String body = probe.await("HTTP/1.1 200.*?\r\n\r\n(.*\\})").group(1);
                assertEquals(!route.endsWith("groups"), body.contains(OWN), body);
                assertFalse(body.contains("\"chat"), body);
            }
        }
        try (AccessProbe probe = post(cluster.gateway, "/api/admin/read_audit", "{}")) {
            JsonNode records = EdgeHttpCall.parsed(
                    probe.await("\r\n\r\n(.*dropped_through_ms.*\\})").group(1));
            assertTrue(records.findValuesAsString("namespace").stream().allMatch(OWN::equals), records::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'quota':{'stored_bytes':0}",
                "'home_region':'us'",
                "'residency':{}",
                "'message_bytes_max':1000000"
            })
    void aTenantCannotChangeWhatItCosts(String field) {
        try (AccessProbe probe =
                post(cluster.storage, "/api/admin/alter_namespace", "{'name':'members'," + field + "}")) {
            probe.await("HTTP/1.1 403");
        }
    }

    @Test
    void concurrentCallsCannotExceedATenantsPartOfTheControlState() {
        String key = cluster.key("admin", "closed:*");
        String capability = "{'channels':'closed:" + "x".repeat(200) + "%d','permissions':['PERMISSION_HISTORY']}";
        String request = "{'key':{'capabilities':"
                + IntStream.range(0, 60).mapToObj(capability::formatted).toList() + "}}";

        List<AccessProbe> calls = Stream.generate(() -> cluster.storage.http("/api/admin/create_key", key, request))
                .limit(20)
                .toList();

        long created = calls.stream()
                .filter(call -> call.await("HTTP/1.1 (\\d+)").group(1).equals("200"))
                .count();
        calls.forEach(AccessProbe::close);
        assertTrue(created == 1 || created == 2, created + " keys of 13 KiB");
    }

    @Test
    void aTenantCannotCreateAKeyForTheCluster() {
        String request = "{'key':{'capabilities':[{'channels':'*','permissions':['PERMISSION_ADMIN']}]}}";
        try (AccessProbe probe = post(cluster.storage, "/api/admin/create_key", request)) {
            probe.await("HTTP/1.1 403");
        }
    }

    @Test
    void aTenantCannotBanAUserForTheFuture() {
        String request = "{'revocation':{'subject':'ann','before_ms':9000000000000}}";
        try (AccessProbe probe = post(cluster.storage, "/api/admin/revoke_tokens", request)) {
            probe.await("HTTP/1.1 403");
        }
    }

    private static boolean isConfined(AccessRow row) {
        String last = CaseFormat.UPPER_CAMEL.to(
                CaseFormat.LOWER_UNDERSCORE, row.route().replaceFirst(".*/", ""));
        boolean managing = row.needs().contains("admin") || row.needs().contains("audit");
        return managing && (CONFINED.containsKey(last) || STEERING.containsKey(last) || last.matches("groups?"));
    }

    /** Repeats a request that exceeds the tenant's rate of admin calls. */
    private static AccessProbe post(AccessCluster.Node node, String route, String request) {
        AtomicReference<AccessProbe> admitted = new AtomicReference<>();
        eventually(() -> {
            AccessProbe probe = node.http(route, tenant, request);
            if (probe.await("HTTP/1.1 (\\d+)").group(1).equals("429")) {
                probe.close();
                throw new AssertionError("over the rate");
            }
            admitted.set(probe);
        });
        return admitted.get();
    }
}
