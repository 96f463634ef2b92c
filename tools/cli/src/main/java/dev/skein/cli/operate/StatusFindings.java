package dev.skein.cli.operate;

import dev.skein.client.admin.ClusterStatus;
import dev.skein.core.FeatureLevel;
import java.util.ArrayList;
import java.util.List;

/** What is wrong with a cluster, one sentence for each finding. */
final class StatusFindings {

    private StatusFindings() {}

    /** The cluster's level and, if it is too low or some node supports a higher one, the nodes that hold it back. */
    static String featureLevel(ClusterStatus status) {
        int level = status.featureLevel();
        if (level >= FeatureLevel.SERVED && status.nodes().stream().noneMatch(node -> node.featureLevel() > level)) {
            return "feature level " + level;
        }
        int next = Math.max(level + 1, FeatureLevel.SERVED);
        List<String> behind = status.nodes().stream()
                .filter(node -> node.featureLevel() > 0)
                .filter(node -> node.featureLevel() < next
                        || !node.state().equals("alive")
                        || !node.quarantined().isEmpty())
                .map(ClusterStatus.Node::node)
                .toList();
        return "feature level " + level
                + (behind.isEmpty()
                        ? "; rises once every node is reachable"
                        : "; held back by " + String.join(", ", behind));
    }

    /** What makes requests fail now. */
    static List<String> outages(ClusterStatus status) {
        List<String> findings = new ArrayList<>();
        if (status.control().leader().isEmpty()) {
            findings.add("the control group has no leader; start or reconnect a majority of its voters");
        }
        // Nodes of earlier releases serve at any level.
        if (status.featureLevel() < FeatureLevel.SERVED
                && status.nodes().stream().anyMatch(node -> node.featureLevel() > FeatureLevel.SERVED)) {
            findings.add("clients are served from feature level " + FeatureLevel.SERVED + " on; the cluster has "
                    + featureLevel(status));
        }
        for (ClusterStatus.NamespaceHealth namespace : status.namespaces()) {
            if (namespace.shardsLed() < namespace.shards()) {
                findings.add("namespace " + namespace.name() + ": " + (namespace.shards() - namespace.shardsLed())
                        + " of " + namespace.shards() + " shards have no leader and cannot accept messages");
            }
        }
        return findings;
    }

    /** The outages, and what reduces fault tolerance. */
    static List<String> all(ClusterStatus status) {
        List<String> findings = outages(status);
        for (ClusterStatus.Node node : status.nodes()) {
            if (node.gateway()) {
                // Gateways come and go with the load, and hold no data.
                continue;
            }
            if (!node.state().equals("alive")) {
                findings.add("node " + node.node() + " is not alive (state: " + node.state() + ")");
            } else if (!node.quarantined().isEmpty()) {
                findings.add("node " + node.node() + " is quarantined: " + node.quarantined());
            } else if (!node.disk().isEmpty()) {
                findings.add("node " + node.node() + " has a disk problem: " + node.disk());
            }
        }
        if (lacksControlVoters(status)) {
            findings.add("the control group has fewer than three voters, and is about to get more");
        }
        for (ClusterStatus.NamespaceHealth namespace : status.namespaces()) {
            if (!namespace.goalMet()) {
                findings.add("namespace " + namespace.name() + " does not meet its survival goal");
            }
        }
        return findings;
    }

    /** Shards can get their voters first, and the goals are then met while one node still holds the control quorum. */
    private static boolean lacksControlVoters(ClusterStatus status) {
        long nodes = status.nodes().stream()
                .filter(node ->
                        !node.gateway() && !node.leaving() && node.state().equals("alive"))
                .count();
        long voters = status.control().replicas().stream()
                .filter(ClusterStatus.Replica::voter)
                .count();
        return nodes >= 3 && voters < 3;
    }
}
