package dev.skein.server.gateway.api;

import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.server.access.Caller;
import dev.skein.server.audit.Audit;
import dev.skein.server.peer.ControlPlane;
import java.util.concurrent.CompletableFuture;

/** Revokes tokens for the server API. A gateway-only node has a storage node do it. */
public interface TokenRevoker {

    /** Revokes and audits, for a caller that may. */
    CompletableFuture<?> revoke(TokenRevocation revocation, Caller caller);

    /** For a storage node. */
    static TokenRevoker local(ControlPlane control, Audit audit) {
        return (revocation, caller) -> audit.record(
                new Audit.Action(
                        caller.holder(),
                        "",
                        "token.revoke",
                        revocation.getSubject() + revocation.getTokenId(),
                        "revoke_tokens"),
                () -> control.propose(ControlCommand.newBuilder().setRevokeTokens(revocation)));
    }
}
