package dev.skein.server.runtime.rpc;

import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.Permission;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * One row of {@link RpcPolicies}.
 *
 * @param anyOf on the client port, the caller needs one of these permissions; empty if it is no admin RPC
 * @param action its name in the audit log; empty for a call that changes nothing, or is one step of a recorded action
 * @param polled callers repeat it to follow its progress
 * @param callers who may call it on the peer port; empty if that port does not serve it
 * @param servers who may respond to it on the peer port
 * @param beforeServing a node responds to it before it serves clients, so also during an upgrade
 * @param forTenants the permission on one namespace suffices, and {@code TenantScope} confines the call to it
 */
public record RpcPolicy(
        List<Permission> anyOf,
        String action,
        boolean polled,
        Set<Role> callers,
        Set<Role> servers,
        boolean beforeServing,
        boolean forTenants) {

    /** What is at one end of a connection between nodes. */
    public enum Role {
        STORAGE,
        /** A storage node that is not a member yet. */
        JOINING,
        GATEWAY,
        ROUTER
    }

    /** An admin RPC. Services check channels themselves. */
    static RpcPolicy admin(Permission... anyOf) {
        return new RpcPolicy(List.of(anyOf), "", false, Set.of(), Set.of(), false, false);
    }

    /** An RPC of the peer port, which storage nodes and these others may call. */
    static RpcPolicy peer(Role... others) {
        return admin().onPeerPort(others);
    }

    public boolean isAudited() {
        return !action.isEmpty();
    }

    /** The name of one request in the audit log. */
    public String actionOf(Object request) {
        return request instanceof DeleteMessagesRequest deletion && !deletion.hasSerials() ? "channel.purge" : action;
    }

    RpcPolicy audited(String name) {
        return new RpcPolicy(anyOf, name, false, callers, servers, beforeServing, forTenants);
    }

    RpcPolicy auditedOnChange(String name) {
        return new RpcPolicy(anyOf, name, true, callers, servers, beforeServing, forTenants);
    }

    RpcPolicy onPeerPort(Role... others) {
        return new RpcPolicy(anyOf, action, polled, storageAnd(others), storageAnd(), beforeServing, forTenants);
    }

    RpcPolicy servedBy(Role... others) {
        return new RpcPolicy(anyOf, action, polled, callers, storageAnd(others), beforeServing, forTenants);
    }

    RpcPolicy alsoBeforeServing() {
        return new RpcPolicy(anyOf, action, polled, callers, servers, true, forTenants);
    }

    RpcPolicy alsoForTenants() {
        return new RpcPolicy(anyOf, action, polled, callers, servers, beforeServing, true);
    }

    private static Set<Role> storageAnd(Role... others) {
        return Set.copyOf(EnumSet.of(Role.STORAGE, others));
    }
}
