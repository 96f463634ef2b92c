package dev.skein.benchmarks.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.local.wan.PathReport;
import dev.skein.local.wan.PathSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

class RunningWanTest {

    @Test
    void countsBothDirectionsBetweenNodesOfDifferentRegionsAndNothingElse() {
        List<PathReport> paths = List.of(
                path("us-a", "eu-a", 3_000, 3),
                path("eu-a", "us-b", 200, 2),
                path("us-a", "us-b", 70_000, 70),
                path("clients-eu", "us-a", 900_000, 900));

        assertEquals(
                new RunningWan.Traffic(3_200, 5),
                RunningWan.betweenRegions(
                        new ObjectMapper().valueToTree(paths), Map.of("us-a", "us", "us-b", "us", "eu-a", "eu")));
    }

    private static PathReport path(String from, String to, long bytes, long packets) {
        return new PathReport(from, to, new PathSettings(0, 0, 0, 0, 0, 0), false, 1, bytes, packets, 0, 0, 0);
    }
}
