package dev.skein.server.messaging;

import dev.skein.core.NodeId;

/**
 * Who this node is.
 *
 * @param node its name
 * @param region where it is
 * @param zone its failure domain within the region
 * @param clusterId identity of the cluster, the same on every node
 */
public record NodeIdentity(NodeId node, String region, String zone, String clusterId) {}
