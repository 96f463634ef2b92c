package dev.skein.server.gateway.console.api;

import dev.skein.proto.error.v1.Error;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.Caller;
import dev.skein.server.audit.Audit;
import dev.skein.server.peer.Requester;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a console request. Permissions may be checked only on the event loop of its connection.
 *
 * @param caller null without access control
 * @param address the browser's network address; empty if unknown
 * @param authorization the credential, for a gateway to relay; may be empty
 */
public record Operator(@Nullable Caller caller, String address, String authorization) {

    /** The holder of the credential; empty without access control. */
    public String actor() {
        return caller == null ? "" : caller.holder();
    }

    /** The result of a permission check; null if it passes. */
    public @Nullable Error denial(Function<Caller, @Nullable Error> check) {
        return caller == null ? null : check.apply(caller);
    }

    /** Whether a permission check passes. */
    public boolean may(Function<Caller, @Nullable Error> check) {
        return denial(check) == null;
    }

    /** The only namespace that its credential reaches; empty if there is no such one. */
    String tenant() {
        return caller == null ? "" : caller.tenant();
    }

    /** @throws ReplicationException if the permission check fails */
    public void require(Function<Caller, @Nullable Error> check) {
        Error denied = denial(check);
        if (denied != null) {
            throw new ReplicationException(denied);
        }
    }

    /** The {@code channel} of a request, after checking the permission {@code history} on it. */
    String readable(Arguments arguments) {
        String channel = arguments.requiredText("channel");
        require(caller -> caller.mayRead(channel));
        return channel;
    }

    Requester requester() {
        return caller == null ? Requester.NODE : Requester.of(caller);
    }

    Audit.Action action(String name, String target, String details) {
        return Audit.Action.of(caller, address, name, target, details + " via=console");
    }

    @Override
    public String toString() {
        return actor() + "@" + address;
    }
}
