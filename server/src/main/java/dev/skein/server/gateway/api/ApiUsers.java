package dev.skein.server.gateway.api;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.EraseUserRequest;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.edge.v1.ApiRevokeTokensRequest;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.control.RevocationRules;
import dev.skein.server.access.Caller;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.runtime.loop.Loops;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The server API's {@code revoke_tokens} and {@code erase_user}. Called on event loops. */
record ApiUsers(Loops loops, UserAdmin userAdmin) {

    CompletableFuture<ApiAnswer> revoke(Caller caller, ApiRevokeTokensRequest request) {
        String namespace = caller.scope(request.getNamespace());
        Error denied = admit(caller, namespace);
        if (denied != null) {
            return ApiAnswer.refused(denied);
        }
        try {
            return respond(userAdmin
                    .revoke()
                    .apply(revocation(request, namespace), caller)
                    .thenApply(done -> Empty.getDefaultInstance()));
        } catch (IllegalArgumentException invalid) {
            return ApiAnswer.badRequest(String.valueOf(invalid.getMessage()));
        }
    }

    CompletableFuture<ApiAnswer> erase(Caller caller, EraseUserRequest request) {
        Error denied = admit(caller, caller.scope(request.getNamespace()));
        return denied == null ? respond(userAdmin.erase().apply(request, caller)) : ApiAnswer.refused(denied);
    }

    private static @Nullable Error admit(Caller caller, String namespace) {
        Error denied = caller.mayManage(namespace);
        return denied == null ? caller.takeAdminCall() : denied;
    }

    private CompletableFuture<ApiAnswer> respond(CompletableFuture<? extends Message> call) {
        return call.handleAsync(
                (result, failure) -> failure == null
                        ? new ApiAnswer.Result(result)
                        : new ApiAnswer.Refused(Refusal.of(PeerErrors.ofWrite(failure))),
                loops.here(0)::execute);
    }

    private static TokenRevocation revocation(ApiRevokeTokensRequest request, String namespace) {
        boolean byId = !request.getId().isEmpty();
        Checks.check(byId == request.getUser().isEmpty(), "id and user", byId ? "both" : "neither", "one of them");
        Checks.check(byId || request.getExpireAt() == 0, "expire_at", request.getExpireAt(), "none with user");
        TokenRevocation revocation = TokenRevocation.newBuilder()
                .setTokenId(request.getId())
                .setSubject(request.getUser())
                .setNamespace(namespace)
                .setExpiresMs(ApiFields.millis("expire_at", request.getExpireAt()))
                .build();
        String problem = RevocationRules.problem(revocation);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        return revocation;
    }
}
