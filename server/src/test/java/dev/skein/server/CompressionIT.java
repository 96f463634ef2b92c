package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.Meter;
import dev.skein.server.testing.TestNodes;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompressionIT {

    @TempDir
    private Path directory;

    private List<SkeinServer> servers = List.of();

    @AfterEach
    void stop() {
        TestNodes.stopAll(servers);
    }

    @Test
    void onlyNodesThatAskForItCompressAndTheyFormAClusterWithTheOthers() {
        TestNodes nodes = new TestNodes(directory, "[{name: default, shards: 1}]", "us", "eu", "ap");
        String zstd = "  compression: zstd\n";
        servers = TestNodes.startAll(Stream.of(nodes.text("us") + zstd, nodes.text("eu") + zstd, nodes.text("ap")));

        eventually("us and eu compress", () -> received(servers.get(0)) > 0 && received(servers.get(1)) > 0);
        eventually(
                "ap has a Raft link",
                () -> Stream.of("us-a", "eu-a")
                        .map(peer -> servers.get(2).metrics().getGauges().get("link.up{peer=" + peer + "}"))
                        .anyMatch(up -> up != null && up.getValue().equals(1L)));
        assertEquals(0, received(servers.get(2)));
    }

    private static long received(SkeinServer server) {
        Meter meter = server.metrics().getMeters().get("link.compressedBytesReceived");
        return meter == null ? 0 : meter.getCount();
    }
}
