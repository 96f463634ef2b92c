package dev.skein.server.admin.backup;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.backup.v1.BeginRestoreRequest;
import dev.skein.proto.backup.v1.BeginRestoreResponse;
import dev.skein.proto.backup.v1.FinishRestoreRequest;
import dev.skein.proto.backup.v1.FinishRestoreResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.FinishRestore;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.GroupRules;
import dev.skein.replication.control.NamespaceRules;
import dev.skein.replication.control.Topology;
import dev.skein.server.admin.NamespaceChecks;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.PeerErrors;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Creates the namespace of a restore, and makes it visible. Thread-safe. */
final class Restores {

    private static final int ID_LENGTH_MAX = 64;

    private final List<String> foundingRegions;
    private final Replication replication;
    private final ControlPlane control;
    private final GroupCopies groups;

    Restores(List<String> foundingRegions, Replication replication, ControlPlane control, GroupCopies groups) {
        this.foundingRegions = List.copyOf(foundingRegions);
        this.replication = replication;
        this.control = control;
        this.groups = groups;
    }

    CompletableFuture<BeginRestoreResponse> begin(BeginRestoreRequest request) {
        checkId(request.getRestoreId());
        NamespaceSpec wanted = request.getSpec();
        List<String> regions = Topology.stayingRegions(replication.control(), foundingRegions);
        boolean foreignHome = request.getAdaptHomeRegion()
                && !(regions.contains(wanted.getHomeRegion())
                        && !Topology.nodesIn(replication.control(), wanted.getHomeRegion())
                                .isEmpty()
                        && NamespaceRules.permits(wanted, wanted.getHomeRegion()));
        NamespaceSpec spec = NamespaceChecks.accepted(
                foreignHome ? wanted.toBuilder().clearHomeRegion().build() : wanted, regions);
        if (Replicas.find(replication.control(), spec.getName()).isPresent() || request.getGroupsCount() > 0) {
            return resume(request);
        }
        if (request.getValidateOnly()) {
            return CompletableFuture.completedFuture(BeginRestoreResponse.getDefaultInstance());
        }
        return create(spec, request).thenApply(done -> begun(request, false));
    }

    CompletableFuture<FinishRestoreResponse> finish(FinishRestoreRequest request) {
        ChannelName.checkNamespace(request.getNamespace());
        checkId(request.getRestoreId());
        var finish = FinishRestore.newBuilder().setName(request.getNamespace()).setRestoreId(request.getRestoreId());
        return groups.add(request)
                .thenCompose(
                        response -> control.propose(ControlCommand.newBuilder().setFinishRestore(finish))
                                .thenApply(done -> response));
    }

    private CompletableFuture<BeginRestoreResponse> resume(BeginRestoreRequest request) {
        BeginRestoreResponse begun = begun(request, true);
        if (request.getValidateOnly()) {
            return CompletableFuture.completedFuture(begun);
        }
        var wanted = FinishRestoreRequest.newBuilder()
                .setNamespace(request.getSpec().getName())
                .setRestoreId(request.getRestoreId())
                .addAllGroups(request.getGroupsList());
        return groups.add(wanted.build()).thenApply(added -> {
            BeginRestoreResponse.Builder response = begun.toBuilder();
            for (String name : added.getGroupsRestoredList()) {
                GroupRules.find(replication.control(), name)
                        .ifPresent(group -> response.putGenerations(name, group.getGeneration()));
            }
            return response.build();
        });
    }

    /** If the nodes cannot meet the settings, tries the default number of voters, and then the goal ZONE. */
    private CompletableFuture<Void> create(NamespaceSpec spec, BeginRestoreRequest request) {
        var command = ControlCommand.newBuilder().setCreateNamespace(spec).setRestoreId(request.getRestoreId());
        if (FeatureGate.level(replication.control()) >= FeatureLevel.SAFE_DEFAULTS) {
            command.setRestoredAccess(request.getAccess());
        }
        return control.propose(command).exceptionallyCompose(failure -> {
            NamespaceSpec modest = spec.getVoters() != 0
                    ? spec.toBuilder().clearVoters().build()
                    : spec.toBuilder()
                            .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)
                            .build();
            boolean unmet = PeerErrors.ofWrite(failure).getReason() == Reason.REASON_SURVIVAL_GOAL_UNMET;
            return unmet && request.getAdaptSurvivalGoal() && !modest.equals(spec)
                    ? create(modest, request)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    private BeginRestoreResponse begun(BeginRestoreRequest request, boolean resumed) {
        String name = request.getSpec().getName();
        Namespace namespace = Replicas.find(replication.control(), name)
                .orElseThrow(() ->
                        new ReplicationException(Reason.REASON_UNKNOWN_NAMESPACE, name + " has just been deleted"));
        if (!namespace.getRestoreId().equals(request.getRestoreId())) {
            String advice = namespace.getRestoring()
                    ? "; another restore has begun it: resume that one, or delete the namespace"
                    : "; a restore never overwrites a namespace: delete it, or restore under another name";
            throw new ReplicationException(Errors.of(
                    Reason.REASON_ALREADY_EXISTS,
                    Checks.text("namespace", name, "an unused name") + advice,
                    namespace.getRestoring() ? Map.of("restore_id", namespace.getRestoreId()) : Map.of()));
        }
        return BeginRestoreResponse.newBuilder()
                .setNamespace(namespace.toBuilder().clearPlacements())
                .setResumed(resumed)
                .build();
    }

    private static void checkId(String id) {
        Checks.check(
                !id.isEmpty() && id.length() <= ID_LENGTH_MAX,
                "restore_id length",
                id.length(),
                "1 to " + ID_LENGTH_MAX);
    }
}
