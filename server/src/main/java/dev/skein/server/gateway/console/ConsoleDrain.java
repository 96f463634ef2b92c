package dev.skein.server.gateway.console;

import dev.skein.proto.admin.v1.DrainRequest;
import dev.skein.proto.admin.v1.DrainResponse;
import dev.skein.server.audit.Audit;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Drains a node for the console, and sees to it that the audit log records it. Thread-safe; never blocks. */
public interface ConsoleDrain {

    /** Starts or ends a drain. The caller has checked the sender's permission. */
    CompletableFuture<DrainResponse> request(DrainRequest request, Sender sender);

    /** @param drain carries a request to the node that it names */
    static ConsoleDrain audited(Function<DrainRequest, CompletableFuture<DrainResponse>> drain, Audit audit) {
        return (request, sender) -> {
            String node = request.getNode();
            String details = "node=" + node + (request.getUndo() ? " undo=true" : "") + " via=console";
            Audit.Action action = new Audit.Action(sender.actor(), sender.address(), "node.drain", node, details);
            return audit.record(action, () -> drain.apply(request));
        };
    }

    /**
     * Who asks.
     *
     * @param actor the holder of the credential; empty without access control
     * @param address the browser's network address; empty if unknown
     * @param authorization the credential, for a gateway to relay; may be empty
     */
    record Sender(String actor, String address, String authorization) {

        @Override
        public String toString() {
            return actor + "@" + address;
        }
    }
}
