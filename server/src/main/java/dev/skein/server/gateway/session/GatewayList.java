package dev.skein.server.gateway.session;

import dev.skein.proto.client.v1.RegionRoute;
import dev.skein.proto.edge.v1.RpcGatewaysResult;
import dev.skein.server.gateway.channel.EdgeParts;
import java.util.List;
import java.util.Locale;

/** Makes the result of {@code skein.gateways} from the routes that gRPC clients get. */
final class GatewayList {

    /** A client tries another region before it would need more. */
    private static final int GATEWAYS_PER_REGION_MAX = 4;

    private GatewayList() {}

    static RpcGatewaysResult of(EdgeParts parts, String client) {
        RpcGatewaysResult.Builder result =
                RpcGatewaysResult.newBuilder().setNode(parts.node()).setRegion(parts.region());
        for (RegionRoute region : parts.neighbours().routes(client)) {
            List<String> gateways = region.getNodesList().stream()
                    .flatMap(node -> parts.neighbours().edgeAddress(node.getNode()).stream())
                    .distinct()
                    .limit(GATEWAYS_PER_REGION_MAX)
                    .toList();
            if (!gateways.isEmpty() || region.getNodesCount() == 0) {
                String health =
                        region.getHealth().name().replace("REGION_HEALTH_", "").toLowerCase(Locale.ROOT);
                result.addRegionsBuilder()
                        .setName(region.getRegion())
                        .setHealth(health)
                        .addAllGateways(gateways);
            }
        }
        return result.build();
    }
}
