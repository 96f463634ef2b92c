package dev.skein.cli.operate;

import dev.skein.client.admin.ClusterStatus;
import java.util.ArrayList;
import java.util.List;

/** What is wrong with a cluster, one sentence for each finding. */
final class StatusFindings {

    private StatusFindings() {}

    /** What makes requests fail now. */
    static List<String> outages(ClusterStatus status) {
        List<String> findings = new ArrayList<>();
        if (status.control().leader().isEmpty()) {
            findings.add("the control group has no leader; start or reconnect a majority of its voters");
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
        for (ClusterStatus.NamespaceHealth namespace : status.namespaces()) {
            if (!namespace.goalMet()) {
                findings.add("namespace " + namespace.name() + " does not meet its survival goal");
            }
        }
        return findings;
    }
}
