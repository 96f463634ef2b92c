package dev.skein.server.access;

import static dev.skein.proto.admin.v1.Permission.PERMISSION_ADMIN;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_AUDIT;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_BACKUP;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_DELETE;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_DELETE_NAMESPACE;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_RECOVER;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_RESTORE;

import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.AuditGrpc;
import dev.skein.proto.admin.v1.BalancerGrpc;
import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.DeletionGrpc;
import dev.skein.proto.admin.v1.ErasureGrpc;
import dev.skein.proto.admin.v1.GroupsGrpc;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.PlanningGrpc;
import dev.skein.proto.admin.v1.RecoveryGrpc;
import dev.skein.proto.admin.v1.TopologyGrpc;
import dev.skein.proto.backup.v1.BackupGrpc;
import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Who may call an admin RPC, and how the audit log names it.
 *
 * @param anyOf the caller needs one of these permissions; services check channels themselves
 * @param action its name in the audit log; empty for a call that changes nothing, or is one step of a recorded action
 * @param polled callers repeat it to follow its progress
 */
public record AdminRpc(List<Permission> anyOf, String action, boolean polled) {

    private static final List<String> PACKAGES = List.of("skein.admin.", "skein.backup.");
    private static final Map<String, AdminRpc> ALL = all();

    /** Empty for an RPC that is no admin RPC. One that the table forgets needs ADMIN and is recorded. */
    public static Optional<AdminRpc> of(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        AdminRpc listed = ALL.get(name);
        return listed == null && PACKAGES.stream().anyMatch(name::startsWith)
                ? Optional.of(action(name, PERMISSION_ADMIN))
                : Optional.ofNullable(listed);
    }

    public boolean isAudited() {
        return !action.isEmpty();
    }

    /** The name of one request in the audit log. */
    public String actionOf(Object request) {
        return request instanceof DeleteMessagesRequest deletion && !deletion.hasSerials() ? "channel.purge" : action;
    }

    private static Map<String, AdminRpc> all() {
        Map<String, AdminRpc> all = new HashMap<>();
        BiConsumer<MethodDescriptor<?, ?>, AdminRpc> table = (method, rpc) -> all.put(method.getFullMethodName(), rpc);
        table.accept(AdminGrpc.getCreateNamespaceMethod(), action("namespace.create", PERMISSION_ADMIN));
        table.accept(AdminGrpc.getAlterNamespaceMethod(), action("namespace.alter", PERMISSION_ADMIN));
        table.accept(AdminGrpc.getDeleteNamespaceMethod(), action("namespace.delete", PERMISSION_DELETE_NAMESPACE));
        table.accept(AdminGrpc.getListNamespacesMethod(), unrecorded(PERMISSION_ADMIN));
        table.accept(AdminGrpc.getStatusMethod(), unrecorded(PERMISSION_ADMIN, PERMISSION_RECOVER));
        table.accept(AdminGrpc.getDumpReplicaMethod(), unrecorded(PERMISSION_ADMIN));
        table.accept(AdminGrpc.getListChannelsMethod(), unrecorded(PERMISSION_ADMIN));
        table.accept(AdminGrpc.getDrainMethod(), polled("node.drain", PERMISSION_ADMIN));
        table.accept(AdminGrpc.getRemoveNodeMethod(), polled("node.remove", PERMISSION_ADMIN));
        table.accept(AdminGrpc.getSnapshotMethod(), action("node.snapshot", PERMISSION_ADMIN));
        table.accept(AdminGrpc.getTransferLeadershipMethod(), action("shard.transfer", PERMISSION_ADMIN));
        table.accept(AdminGrpc.getCreateKeyMethod(), action("key.create", PERMISSION_ADMIN));
        table.accept(AdminGrpc.getListKeysMethod(), unrecorded(PERMISSION_ADMIN));
        table.accept(AdminGrpc.getRevokeKeyMethod(), action("key.revoke", PERMISSION_ADMIN));
        table.accept(AdminGrpc.getRevokeTokensMethod(), action("token.revoke", PERMISSION_ADMIN));
        table.accept(AuditGrpc.getReadAuditMethod(), unrecorded(PERMISSION_AUDIT));
        table.accept(PlanningGrpc.getPlanMethod(), unrecorded(PERMISSION_ADMIN));
        table.accept(BalancerGrpc.getGetBalancerMethod(), unrecorded(PERMISSION_ADMIN));
        table.accept(BalancerGrpc.getConfigureBalancerMethod(), action("balancer.configure", PERMISSION_ADMIN));
        table.accept(GroupsGrpc.getCreateGroupMethod(), action("group.create", PERMISSION_ADMIN));
        table.accept(GroupsGrpc.getListGroupsMethod(), unrecorded(PERMISSION_ADMIN));
        table.accept(GroupsGrpc.getDescribeGroupMethod(), unrecorded(PERMISSION_ADMIN));
        table.accept(GroupsGrpc.getResetGroupMethod(), action("group.reset", PERMISSION_ADMIN));
        table.accept(GroupsGrpc.getPauseGroupMethod(), action("group.pause", PERMISSION_ADMIN));
        table.accept(GroupsGrpc.getResumeGroupMethod(), action("group.resume", PERMISSION_ADMIN));
        table.accept(GroupsGrpc.getUpdateWebhookMethod(), action("group.update", PERMISSION_ADMIN));
        table.accept(GroupsGrpc.getUpdateGroupMethod(), action("group.update", PERMISSION_ADMIN));
        table.accept(GroupsGrpc.getRetryMessagesMethod(), action("group.retry", PERMISSION_ADMIN));
        table.accept(GroupsGrpc.getSkipMessageMethod(), action("group.skip", PERMISSION_ADMIN));
        table.accept(GroupsGrpc.getDeleteGroupMethod(), action("group.delete", PERMISSION_ADMIN));
        table.accept(BackupGrpc.getBeginBackupMethod(), action("backup.create", PERMISSION_BACKUP));
        table.accept(BackupGrpc.getExportMethod(), unrecorded(PERMISSION_BACKUP));
        table.accept(BackupGrpc.getExportKeysMethod(), action("backup.keys", PERMISSION_BACKUP));
        table.accept(BackupGrpc.getBeginRestoreMethod(), action("restore.begin", PERMISSION_RESTORE));
        table.accept(BackupGrpc.getImportMethod(), unrecorded(PERMISSION_RESTORE));
        table.accept(BackupGrpc.getFinishRestoreMethod(), action("restore.finish", PERMISSION_RESTORE));
        table.accept(BackupGrpc.getImportKeysMethod(), action("restore.keys", PERMISSION_RESTORE));
        table.accept(DeletionGrpc.getDeleteMessagesMethod(), action("channel.delete", PERMISSION_DELETE));
        table.accept(ErasureGrpc.getEraseMethod(), unrecorded(PERMISSION_DELETE, PERMISSION_DELETE_NAMESPACE));
        table.accept(TopologyGrpc.getListRegionsMethod(), unrecorded(PERMISSION_ADMIN));
        table.accept(TopologyGrpc.getAddRegionMethod(), action("region.add", PERMISSION_ADMIN));
        table.accept(TopologyGrpc.getRemoveRegionMethod(), polled("region.remove", PERMISSION_ADMIN));
        table.accept(TopologyGrpc.getCancelNodeRemovalMethod(), action("node.keep", PERMISSION_ADMIN));
        table.accept(RecoveryGrpc.getRecoverMethod(), action("cluster.recover", PERMISSION_RECOVER));
        return Map.copyOf(all);
    }

    private static AdminRpc action(String name, Permission permission) {
        return new AdminRpc(List.of(permission), name, false);
    }

    private static AdminRpc polled(String name, Permission permission) {
        return new AdminRpc(List.of(permission), name, true);
    }

    private static AdminRpc unrecorded(Permission... anyOf) {
        return new AdminRpc(List.of(anyOf), "", false);
    }
}
