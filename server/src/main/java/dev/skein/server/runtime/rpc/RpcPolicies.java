package dev.skein.server.runtime.rpc;

import static dev.skein.proto.admin.v1.Permission.PERMISSION_ADMIN;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_AUDIT;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_BACKUP;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_DELETE;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_DELETE_NAMESPACE;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_RECOVER;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_RESTORE;
import static dev.skein.server.runtime.rpc.RpcPolicy.Role.GATEWAY;
import static dev.skein.server.runtime.rpc.RpcPolicy.Role.JOINING;
import static dev.skein.server.runtime.rpc.RpcPolicy.Role.ROUTER;
import static dev.skein.server.runtime.rpc.RpcPolicy.admin;
import static dev.skein.server.runtime.rpc.RpcPolicy.peer;

import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.AuditCopiesGrpc;
import dev.skein.proto.admin.v1.AuditGrpc;
import dev.skein.proto.admin.v1.BalancerGrpc;
import dev.skein.proto.admin.v1.DeletionGrpc;
import dev.skein.proto.admin.v1.ErasureGrpc;
import dev.skein.proto.admin.v1.GroupsGrpc;
import dev.skein.proto.admin.v1.HookReportsGrpc;
import dev.skein.proto.admin.v1.HooksGrpc;
import dev.skein.proto.admin.v1.PlanningGrpc;
import dev.skein.proto.admin.v1.RecoveryGrpc;
import dev.skein.proto.admin.v1.TopologyGrpc;
import dev.skein.proto.backup.v1.BackupGrpc;
import dev.skein.proto.backup.v1.BackupPeerGrpc;
import dev.skein.proto.gossip.v1.GossipGrpc;
import dev.skein.proto.node.v1.GatewaysGrpc;
import dev.skein.proto.node.v1.LeasesGrpc;
import dev.skein.proto.node.v1.NodeProgressGrpc;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.NodeUsageGrpc;
import dev.skein.proto.replication.v1.DeadLetterRelayGrpc;
import dev.skein.proto.replication.v1.DiscoveryGrpc;
import dev.skein.proto.replication.v1.MembershipGrpc;
import dev.skein.proto.replication.v1.NodeErasureGrpc;
import dev.skein.proto.replication.v1.NodeLoadGrpc;
import dev.skein.proto.replication.v1.NodeSurveyGrpc;
import dev.skein.proto.replication.v1.RaftLinkGrpc;
import dev.skein.proto.replication.v1.StateCheckGrpc;
import dev.skein.proto.replication.v1.SurvivorGrpc;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Declares each admin and peer RPC once. Access control, the audit log and the peer port's guards all read it. */
public final class RpcPolicies {
    private static final List<String> ADMIN_PACKAGES = List.of("skein.admin.", "skein.backup.");

    // spotless:off
    static final Map<String, RpcPolicy> ROWS = Map.ofEntries(
            row(AdminGrpc.getCreateNamespaceMethod(), admin(PERMISSION_ADMIN).audited("namespace.create").onPeerPort()),
            row(AdminGrpc.getAlterNamespaceMethod(),
                    admin(PERMISSION_ADMIN).audited("namespace.alter").onPeerPort().alsoForTenants()),
            row(AdminGrpc.getDeleteNamespaceMethod(),
                    admin(PERMISSION_DELETE_NAMESPACE).audited("namespace.delete").onPeerPort()),
            row(AdminGrpc.getListNamespacesMethod(), admin(PERMISSION_ADMIN).onPeerPort().alsoForTenants()),
            row(AdminGrpc.getGetUsageMethod(), admin(PERMISSION_ADMIN).onPeerPort().alsoForTenants()),
            row(AdminGrpc.getStatusMethod(),
                    admin(PERMISSION_ADMIN, PERMISSION_RECOVER).onPeerPort().alsoBeforeServing()),
            row(AdminGrpc.getCheckStopMethod(), admin(PERMISSION_ADMIN).onPeerPort().alsoBeforeServing()),
            row(AdminGrpc.getDumpReplicaMethod(), admin(PERMISSION_ADMIN).onPeerPort().alsoBeforeServing()),
            row(AdminGrpc.getListChannelsMethod(), admin(PERMISSION_ADMIN).onPeerPort(GATEWAY)),
            row(AdminGrpc.getDrainMethod(),
                    admin(PERMISSION_ADMIN).auditedOnChange("node.drain").onPeerPort().servedBy(GATEWAY).alsoBeforeServing()),
            row(AdminGrpc.getRemoveNodeMethod(), admin(PERMISSION_ADMIN).auditedOnChange("node.remove").onPeerPort()),
            row(AdminGrpc.getSnapshotMethod(), admin(PERMISSION_ADMIN).audited("node.snapshot").onPeerPort()),
            row(AdminGrpc.getTransferLeadershipMethod(),
                    admin(PERMISSION_ADMIN).audited("shard.transfer").onPeerPort()),
            row(AdminGrpc.getCreateKeyMethod(),
                    admin(PERMISSION_ADMIN).audited("key.create").onPeerPort().alsoForTenants()),
            row(AdminGrpc.getListKeysMethod(), admin(PERMISSION_ADMIN).onPeerPort().alsoForTenants()),
            row(AdminGrpc.getRevokeKeyMethod(),
                    admin(PERMISSION_ADMIN).audited("key.revoke").onPeerPort().alsoForTenants()),
            row(AdminGrpc.getRevokeTokensMethod(),
                    admin(PERMISSION_ADMIN).audited("token.revoke").onPeerPort().alsoForTenants()),
            row(AuditGrpc.getReadAuditMethod(), admin(PERMISSION_AUDIT).alsoBeforeServing().alsoForTenants()),
            row(PlanningGrpc.getPlanMethod(), admin(PERMISSION_ADMIN)),
            row(HooksGrpc.getListHooksMethod(), admin(PERMISSION_ADMIN)),
            row(HooksGrpc.getRemoveHookMethod(), admin(PERMISSION_ADMIN).audited("hook.remove")),
            row(BalancerGrpc.getGetBalancerMethod(), admin(PERMISSION_ADMIN)),
            row(BalancerGrpc.getConfigureBalancerMethod(), admin(PERMISSION_ADMIN).audited("balancer.configure")),
            row(GroupsGrpc.getCreateGroupMethod(), admin(PERMISSION_ADMIN).audited("group.create").alsoForTenants()),
            row(GroupsGrpc.getListGroupsMethod(), admin(PERMISSION_ADMIN).alsoForTenants()),
            row(GroupsGrpc.getDescribeGroupMethod(), admin(PERMISSION_ADMIN).alsoForTenants()),
            row(GroupsGrpc.getResetGroupMethod(), admin(PERMISSION_ADMIN).audited("group.reset").alsoForTenants()),
            row(GroupsGrpc.getPauseGroupMethod(), admin(PERMISSION_ADMIN).audited("group.pause").alsoForTenants()),
            row(GroupsGrpc.getResumeGroupMethod(), admin(PERMISSION_ADMIN).audited("group.resume").alsoForTenants()),
            row(GroupsGrpc.getUpdateWebhookMethod(), admin(PERMISSION_ADMIN).audited("group.update").alsoForTenants()),
            row(GroupsGrpc.getUpdateGroupMethod(), admin(PERMISSION_ADMIN).audited("group.update").alsoForTenants()),
            row(GroupsGrpc.getRetryMessagesMethod(), admin(PERMISSION_ADMIN).audited("group.retry").alsoForTenants()),
            row(GroupsGrpc.getSkipMessageMethod(), admin(PERMISSION_ADMIN).audited("group.skip").alsoForTenants()),
            row(GroupsGrpc.getDeleteGroupMethod(), admin(PERMISSION_ADMIN).audited("group.delete").alsoForTenants()),
            row(BackupGrpc.getBeginBackupMethod(), admin(PERMISSION_BACKUP).audited("backup.create")),
            row(BackupGrpc.getRecordBackupMethod(), admin(PERMISSION_BACKUP)),
            row(BackupGrpc.getExportMethod(), admin(PERMISSION_BACKUP)),
            row(BackupGrpc.getExportKeysMethod(), admin(PERMISSION_BACKUP, PERMISSION_RESTORE).audited("backup.keys")),
            row(BackupGrpc.getBeginRestoreMethod(), admin(PERMISSION_RESTORE).audited("restore.begin")),
            row(BackupGrpc.getImportMethod(), admin(PERMISSION_RESTORE)),
            row(BackupGrpc.getFinishRestoreMethod(), admin(PERMISSION_RESTORE).audited("restore.finish")),
            row(BackupGrpc.getImportKeysMethod(), admin(PERMISSION_RESTORE).audited("restore.keys")),
            row(DeletionGrpc.getDeleteMessagesMethod(), admin(PERMISSION_DELETE).audited("channel.delete")),
            row(ErasureGrpc.getEraseMethod(), admin(PERMISSION_DELETE, PERMISSION_DELETE_NAMESPACE)),
            // It audits those of its many steps that change something.
            row(ErasureGrpc.getEraseUserMethod(), admin(PERMISSION_ADMIN).alsoForTenants()),
            row(TopologyGrpc.getListRegionsMethod(), admin(PERMISSION_ADMIN)),
            row(TopologyGrpc.getAddRegionMethod(), admin(PERMISSION_ADMIN).audited("region.add")),
            row(TopologyGrpc.getRemoveRegionMethod(), admin(PERMISSION_ADMIN).auditedOnChange("region.remove")),
            row(TopologyGrpc.getCancelNodeRemovalMethod(), admin(PERMISSION_ADMIN).audited("node.keep")),
            row(RecoveryGrpc.getRecoverMethod(),
                    admin(PERMISSION_RECOVER).audited("cluster.recover").alsoBeforeServing()),

            // A gateway serves clients and follows the control state. It cannot vote, export, erase or recover.
            row(DiscoveryGrpc.getDiscoverMethod(), peer(JOINING, GATEWAY)),
            row(MembershipGrpc.getJoinMethod(), peer(JOINING)),
            row(MembershipGrpc.getProposeMethod(), peer(JOINING)),
            row(MembershipGrpc.getPrepareFeatureLevelMethod(), peer()),
            row(GossipGrpc.getExchangeMethod(), peer(GATEWAY, ROUTER).servedBy(GATEWAY, ROUTER)),
            row(RaftLinkGrpc.getLinkMethod(), peer()),
            row(RaftLinkGrpc.getFetchEntriesMethod(), peer()),
            row(StateCheckGrpc.getGetStatesMethod(), peer()),
            row(StateCheckGrpc.getGetReplicaMethod(), peer()),
            row(NodeLoadGrpc.getReportLoadMethod(), peer()),
            row(NodeServiceGrpc.getForwardMethod(), peer(GATEWAY)),
            row(NodeServiceGrpc.getFollowMethod(), peer(GATEWAY)),
            row(NodeServiceGrpc.getReadChannelMethod(), peer(GATEWAY)),
            row(NodeServiceGrpc.getReadFoldedMethod(), peer(GATEWAY)),
            row(NodeServiceGrpc.getReadUnreadMethod(), peer(GATEWAY)),
            row(NodeServiceGrpc.getReadRoomsMethod(), peer(GATEWAY)),
            row(NodeServiceGrpc.getCountViewersMethod(), peer(GATEWAY)),
            row(NodeServiceGrpc.getRelayEphemeralMethod(), peer(GATEWAY)),
            row(NodeServiceGrpc.getChannelHeadMethod(), peer(GATEWAY)),
            row(NodeServiceGrpc.getProposeControlMethod(), peer()),
            row(NodeServiceGrpc.getEmulateMethod(), peer(GATEWAY).servedBy(GATEWAY)),
            row(NodeServiceGrpc.getSteerSessionsMethod(), peer(GATEWAY).servedBy(GATEWAY)),
            row(NodeServiceGrpc.getDescribeEdgeMethod(), peer(GATEWAY).servedBy(GATEWAY)),
            row(NodeServiceGrpc.getChangePresenceMethod(), peer(GATEWAY)),
            row(NodeServiceGrpc.getReadMembersMethod(), peer(GATEWAY)),
            row(NodeServiceGrpc.getWatchMembersMethod(), peer(GATEWAY)),
            row(NodeServiceGrpc.getRemoveMessagesMethod(), peer(GATEWAY)),
            row(NodeServiceGrpc.getScanShardMethod(), peer(GATEWAY)),
            row(LeasesGrpc.getAttachMethod(), peer(GATEWAY)),
            row(LeasesGrpc.getInspectShardMethod(), peer(GATEWAY)),
            row(GatewaysGrpc.getWatchControlMethod(), peer(GATEWAY)),
            row(GatewaysGrpc.getRelayMethod(), peer(GATEWAY)),
            row(NodeProgressGrpc.getGetProgressMethod(), peer(GATEWAY).servedBy(GATEWAY)),
            row(NodeUsageGrpc.getReportUsageMethod(), peer().servedBy(GATEWAY)),
            row(AuditCopiesGrpc.getSyncAuditMethod(), peer(GATEWAY)),
            row(HookReportsGrpc.getReportHooksMethod(), peer(GATEWAY)),
            row(NodeSurveyGrpc.getSurveyMethod(), peer()),
            row(NodeErasureGrpc.getEraseOnNodeMethod(), peer()),
            row(BackupPeerGrpc.getExportMethod(), peer()),
            row(BackupPeerGrpc.getImportMethod(), peer()),
            row(DeadLetterRelayGrpc.getProposeLettersMethod(), peer()),
            row(DeadLetterRelayGrpc.getSettleLettersMethod(), peer()),
            row(SurvivorGrpc.getDescribeSurvivorMethod(), peer()),
            row(SurvivorGrpc.getInspectGroupsMethod(), peer()),
            row(SurvivorGrpc.getFenceNodesMethod(), peer()),
            row(SurvivorGrpc.getStopGroupsMethod(), peer()),
            row(SurvivorGrpc.getForceGroupsMethod(), peer()),
            row(SurvivorGrpc.getStartGroupsMethod(), peer()),
            row(SurvivorGrpc.getProposeRemovalMethod(), peer()));
    // spotless:on

    private RpcPolicies() {}

    /** Empty for an RPC that is no admin RPC. One of a later release needs ADMIN and is recorded. */
    public static Optional<RpcPolicy> ofAdmin(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        RpcPolicy row = ROWS.get(name);
        return row == null && ADMIN_PACKAGES.stream().anyMatch(name::startsWith)
                ? Optional.of(admin(PERMISSION_ADMIN).audited(name))
                : Optional.ofNullable(row).filter(policy -> !policy.anyOf().isEmpty());
    }

    /** Whether the peer port accepts this call. It accepts no unknown RPC. */
    public static boolean mayCall(RpcPolicy.Role role, MethodDescriptor<?, ?> method) {
        RpcPolicy row = ROWS.get(method.getFullMethodName());
        return row != null && row.callers().contains(role);
    }

    /** Whether a caller accepts the response. */
    public static boolean mayServe(RpcPolicy.Role role, MethodDescriptor<?, ?> method) {
        RpcPolicy row = ROWS.get(method.getFullMethodName());
        return row != null && row.servers().contains(role);
    }

    private static Map.Entry<String, RpcPolicy> row(MethodDescriptor<?, ?> method, RpcPolicy policy) {
        return Map.entry(method.getFullMethodName(), policy);
    }
}
