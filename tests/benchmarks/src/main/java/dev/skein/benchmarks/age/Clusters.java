package dev.skein.benchmarks.age;

import dev.skein.benchmarks.system.RestartableSkein;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.launch.NodeLaunch;
import dev.skein.wire.ChannelHash;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The shape that the workload's clusters share: three regions of one node, and one namespace. */
final class Clusters {

    /** At 20 million messages each shard holds as many as one of 24 does after 8 hours of 2,000 a second. */
    static final int SHARDS = 8;

    static final int CHANNELS = 1_000;

    private static final List<String> REGIONS = List.of("us", "eu", "ap");

    private Clusters() {}

    /** Configured and not started. The settings are added to those of the namespace and of each node. */
    static RestartableSkein configure(Run run, Map<String, Object> namespace, Map<String, Object> node)
            throws IOException {
        Map<String, Object> settings = new HashMap<>(node);
        settings.put("logSegmentBytes", run.plan().segmentBytes() + "B");
        ClusterPlan plan = ClusterPlan.of(REGIONS, 1, "global", SHARDS)
                .withNamespaces(
                        List.of(new NamespacePlan(RestartableSkein.NAMESPACE, SHARDS, "REGION", "us", namespace)))
                .withLaunch(NodeLaunch.small().withNodeSettings(settings));
        return new RestartableSkein(plan, run.directory());
    }

    /** One of the published channels for each shard. */
    static List<String> channelOfEachShard() {
        Map<Integer, String> byShard = new HashMap<>();
        IntStream.range(0, CHANNELS)
                .mapToObj(number -> RestartableSkein.NAMESPACE + ":c" + number)
                .forEach(channel -> byShard.putIfAbsent(ChannelHash.shardOf(channel, SHARDS), channel));
        return List.copyOf(byShard.values());
    }
}
