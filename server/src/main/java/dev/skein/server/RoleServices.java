package dev.skein.server;

import dev.skein.router.RouterNode;
import dev.skein.server.audit.log.AuditInterceptor;
import dev.skein.server.audit.log.AuditLog;
import dev.skein.server.cluster.health.Draining;
import dev.skein.server.cluster.health.NodeFacts;
import dev.skein.server.cluster.status.ClusterView;
import dev.skein.server.consumer.ConsumerGroups;
import dev.skein.server.gateway.api.UserAdmin;
import dev.skein.server.gateway.console.ConsoleDrain;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.runtime.House;
import dev.skein.server.runtime.NodeContext;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.time.Duration;
import java.util.List;

/** The services that differ between a storage node and a gateway-only node. */
interface RoleServices {

    /** What both roles have, and build their services from. */
    record Shared(
            NodeContext context,
            House house,
            ClientAccess access,
            RouterNode router,
            PeerCalls peers,
            AuditLog audit,
            ControlPlane control,
            Draining draining,
            ClusterView view,
            NodeFacts facts,
            ConsumerGroups groups,
            MessagingServices messaging) {

        /** For the client port. */
        AuditInterceptor auditInterceptor() {
            return new AuditInterceptor(audit, context.time(), false);
        }
    }

    /** For the peer port, before the checks of the transport. */
    List<ServerServiceDefinition> forPeers();

    /** For the client port, behind access control and audit. */
    List<ServerServiceDefinition> forClients();

    /** How the console drains a node. */
    ConsoleDrain consoleDrain();

    UserAdmin userAdmin();

    /** Adds what the client port needs beside the services. */
    default void configure(NettyServerBuilder clientPort) {}

    /**
     * Blocks until the node has joined the cluster. The peer port is open by then.
     *
     * @throws StartException when the storage or the cluster refuses
     */
    void join();

    /** Whether the node has lost all storage nodes, which gossip alone does not show in a single region. */
    default boolean isCutOff() {
        return false;
    }

    /** How long a stopping node hands over leaderships and sessions, at most. */
    Duration drainTimeout();
}
