package dev.skein.server.peer;

import dev.skein.server.access.Caller;
import io.grpc.Context;
import org.jspecify.annotations.Nullable;

/**
 * For whom a node reads.
 *
 * @param share see {@link Caller#share}
 * @param lifetime cancelled when nobody waits for the result any more
 * @param participant see {@link dev.skein.server.access.ChannelRights#participant}; null: the read is not checked
 */
public record Requester(
        long share, Context lifetime, @Nullable String participant) {

    /** For a read that was checked elsewhere, or is the node's own. */
    public Requester(long share, Context lifetime) {
        this(share, lifetime, null);
    }
    /** The node's own work. */
    public static final Requester NODE = new Requester(Caller.SERVICE_SHARE, Context.ROOT);

    /** The caller of a single call. */
    public static Requester of(Caller caller) {
        return new Requester(
                caller.share(), caller.callContext(), caller.rights().participant());
    }

    /** The caller of the gRPC call that this thread handles. */
    public static Requester ofCall() {
        Caller caller = Caller.ofCall();
        return new Requester(Caller.shareOf(caller), Context.current(), Caller.participantOf(caller, false));
    }
}
