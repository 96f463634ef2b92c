package dev.skein.systemtests.cluster;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.systemtests.cluster.ClusterRecipe.aCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command and the metrics port answer alike. */
class SafeToStopIT {
    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void aSecondVoterMayStopOnlyWhenTheFirstIsBack(@TempDir Path data) throws IOException {
        try (RunningCluster cluster = aCluster().withShards(2).start(data)) {
            assertTrue(skein(cluster, "safe-to-stop us-a --wait 2m").matches("(?s)0 .*us-a is safe to stop"));
            eventually(() -> assertEquals("200 ok", get(cluster, "us-a", "/safe-to-stop")));

            skein(cluster, "drain ap-a");
            String reason =
                    "shard default/0 would keep 1 of its 3 voters (down, draining or lagging: ap-a); 2 more affected";
            eventually(
                    () -> assertEquals("1 us-a is not safe to stop: " + reason, skein(cluster, "safe-to-stop us-a")));
            eventually(() -> assertEquals("200 ok", get(cluster, "ap-a", "/safe-to-stop")));
            assertEquals("200 ok", get(cluster, "ap-a", "/live"));
            skein(cluster, "drain ap-a --undo");
            eventually(() -> assertEquals("200 ok", get(cluster, "us-a", "/safe-to-stop")));

            cluster.crash(List.of("ap-a"));
            eventually(() -> assertEquals("503 " + reason, get(cluster, "us-a", "/safe-to-stop?node=eu-a")));
            cluster.start(List.of("ap-a"));
            eventually(() -> assertEquals("200 ok", get(cluster, "ap-a", "/ready?require=replicas,keys")));
            eventually(() -> assertEquals("200 ok", get(cluster, "us-a", "/safe-to-stop?node=eu-a")));
        }
    }

    @Test
    void aSingleNodeIsNeverSafeAndBadQuestionsAreRefused(@TempDir Path data) throws IOException {
        try (RunningCluster cluster = aCluster().withRegions("us").withShards(1).start(data)) {
            assertTrue(
                    skein(cluster, "safe-to-stop us-a --wait 1h --json").matches("(?s)1 .*\"unreplicated\": ?true.*"));
            assertTrue(get(cluster, "us-a", "/safe-to-stop").startsWith("409 shard default/0 would keep 0 of its 1"));
            assertEquals("410 node: typo (expected: a member: us-a)", get(cluster, "us-a", "/safe-to-stop?node=typo"));
            assertEquals("400 require: all (expected: replicas or keys)", get(cluster, "us-a", "/ready?require=all"));
        }
    }

    private String get(RunningCluster cluster, String node, String path) {
        URI uri = URI.create("http://" + cluster.server(node).metricsAddress().orElseThrow() + path);
        HttpResponse<String> response = http.sendAsync(
                        HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .join();
        return response.statusCode() + " " + response.body().strip();
    }

    private static String skein(RunningCluster cluster, String command) {
        StringWriter printed = new StringWriter();
        int code = SkeinCli.execute(
                new PrintWriter(printed),
                new PrintWriter(printed),
                (command + " --endpoints " + cluster.endpoints("us")[0]).split(" "));
        return code + " " + printed.toString().strip();
    }
}
