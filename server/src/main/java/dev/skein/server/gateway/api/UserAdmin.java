package dev.skein.server.gateway.api;

import dev.skein.proto.admin.v1.EraseUserRequest;
import dev.skein.proto.admin.v1.EraseUserResponse;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.server.access.Caller;
import dev.skein.server.admin.Revoker;
import dev.skein.server.audit.Audit;
import dev.skein.server.peer.AdminCalls;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The admin calls of the server API. A storage node runs and audits them, and a gateway-only node relays them. */
public record UserAdmin(
        BiFunction<TokenRevocation, Caller, CompletableFuture<?>> revoke,
        BiFunction<EraseUserRequest, Caller, CompletableFuture<EraseUserResponse>> erase,
        AdminCalls calls) {

    public static UserAdmin local(
            Revoker revoker,
            Audit audit,
            BiFunction<EraseUserRequest, Caller, CompletableFuture<EraseUserResponse>> erase,
            AdminCalls calls) {
        return new UserAdmin(
                (revocation, caller) -> audit.record(
                        Audit.Action.of(
                                caller,
                                caller.address(),
                                "token.revoke",
                                revocation.getSubject() + revocation.getTokenId(),
                                "revoke_tokens"
                                        + (revocation.getNamespace().isEmpty()
                                                ? ""
                                                : " namespace=" + revocation.getNamespace())),
                        () -> revoker.revokeTokens(revocation)),
                erase,
                calls);
    }
}
