package dev.skein.server.peer;

import dev.skein.server.access.Caller;
import io.grpc.Context;

/**
 * For whom a node reads.
 *
 * @param share see {@link Caller#share}
 * @param lifetime cancelled when nobody waits for the result any more
 */
public record Requester(long share, Context lifetime) {
    /** The node's own work. */
    public static final Requester NODE = new Requester(Caller.SERVICE_SHARE, Context.ROOT);

    /** The caller of a single call. */
    public static Requester of(Caller caller) {
        return new Requester(caller.share(), caller.callContext());
    }

    /** The caller of the gRPC call that this thread handles. */
    public static Requester ofCall() {
        return new Requester(Caller.shareOf(Caller.ofCall()), Context.current());
    }
}
