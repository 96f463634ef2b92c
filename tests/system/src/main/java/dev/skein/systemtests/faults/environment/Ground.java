package dev.skein.systemtests.faults.environment;

import dev.skein.client.SkeinClient;
import dev.skein.local.history.History;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.process.Progress;
import dev.skein.local.run.ReleasedBuild;
import dev.skein.local.traffic.Fleet;
import dev.skein.local.traffic.ForcedRetries;
import dev.skein.local.traffic.Homes;
import dev.skein.local.traffic.Leaders;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * What faults are done to, and with.
 *
 * @param regions in order of preference
 * @param operator a client past the WAN emulator
 * @param retries used by one fault at a time
 * @param machine for faults that need root
 * @param released the build that an upgrade starts from
 */
public record Ground(
        LocalCluster cluster,
        List<String> regions,
        Homes homes,
        Fleet fleet,
        SkeinClient operator,
        History history,
        ForcedRetries retries,
        Processes processes,
        StorageVerdicts storage,
        IsolationRecord isolation,
        MachineGround machine,
        Optional<ReleasedBuild> released,
        Progress progress) {

    public List<String> nodes() throws IOException {
        return cluster.state().nodes().stream().map(NodeRecord::id).toList();
    }

    public List<String> nodes(String region) throws IOException {
        return cluster.state().nodes().stream()
                .filter(node -> node.region().equals(region))
                .map(NodeRecord::id)
                .toList();
    }

    public String endpoint(String node) throws IOException {
        return cluster.state().nodes().stream()
                .filter(record -> record.id().equals(node))
                .map(NodeRecord::client)
                .findFirst()
                .orElseThrow();
    }

    /** A node that leads something now; any, when nobody says so. */
    public String leader(Random random) throws IOException {
        try {
            Set<String> leading = new Leaders(cluster.status(true)).leadingNodes();
            if (!leading.isEmpty()) {
                return pick(List.copyOf(leading), random);
            }
        } catch (IOException unanswered) {
            progress.say("  no node reports the leaders: " + unanswered.getMessage());
        }
        return pick(nodes(), random);
    }

    public static <T> T pick(List<T> from, Random random) {
        return from.get(random.nextInt(from.size()));
    }
}
