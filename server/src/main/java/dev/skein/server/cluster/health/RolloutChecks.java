package dev.skein.server.cluster.health;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.CheckStopResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.server.cluster.status.ClusterView;
import dev.skein.server.runtime.metrics.RolloutProbes;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Answers the probes of a rolling update from this node's view of the cluster. */
public final class RolloutChecks implements RolloutProbes {
    private final ClusterView view;
    private final Supplier<List<String>> issuersWithoutKeys;

    /** It stays true: a later move or outage must not take a working node out of its load balancer. */
    private boolean caughtUp;

    public RolloutChecks(ClusterView view, Supplier<List<String>> issuersWithoutKeys) {
        this.view = view;
        this.issuersWithoutKeys = issuersWithoutKeys;
    }

    @Override
    public Response safeToStop(Optional<String> node) {
        try {
            CheckStopResponse check = view.checkStop(node.orElse(view.self().value()));
            return check.getUnreplicated() ? new Response(409, check.getReason()) : Response.of(check.getReason());
        } catch (ReplicationException refused) {
            return new Response(
                    refused.error().getReason() == Reason.REASON_NOT_FOUND ? 410 : 503,
                    refused.error().getText());
        }
    }

    @Override
    public Response meets(String condition) {
        return switch (condition) {
            case "replicas" -> replicas();
            case "keys" -> keys();
            default -> new Response(400, Checks.text("require", condition, "replicas or keys"));
        };
    }

    private Response replicas() {
        String lag = caughtUp ? "" : view.lag();
        caughtUp = lag.isEmpty();
        return Response.of(caughtUp ? "" : "catching up: " + lag);
    }

    private Response keys() {
        List<String> issuers = issuersWithoutKeys.get();
        return Response.of(
                issuers.isEmpty()
                        ? ""
                        : "no keys: the JWKS URL of " + String.join(", ", issuers) + " has not been fetched yet");
    }
}
