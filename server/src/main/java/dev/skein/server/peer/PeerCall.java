package dev.skein.server.peer;

import dev.skein.proto.error.v1.Error;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a caller tells {@link PeerCalls}: the request, its timeout, and whether it may be repeated. Not thread-safe. */
public final class PeerCall<T> {
    /** How often a request is sent while it gets no final response. */
    enum Repeat {
        UNTIL_TIMEOUT,
        ONCE_PER_NODE,
        NEVER
    }

    final boolean writes;
    final Duration timeout;
    final Function<Peer, CompletableFuture<T>> remote;
    Repeat repeat = Repeat.UNTIL_TIMEOUT;

    boolean skipsSuspects;

    @Nullable
    Supplier<CompletableFuture<T>> local;

    @Nullable
    Duration attemptTimeout;

    @Nullable
    Function<Error, Optional<T>> refusedAfterUnknown;

    private PeerCall(boolean writes, Duration timeout, Function<Peer, CompletableFuture<T>> remote) {
        this.writes = writes;
        this.timeout = timeout;
        this.remote = remote;
    }

    /** A request without effect. A lost response is READ_NOT_CONFIRMED. */
    public static <T> PeerCall<T> read(Duration timeout, Function<Peer, CompletableFuture<T>> remote) {
        return new PeerCall<>(false, timeout, remote);
    }

    /**
     * A request with an effect, which must be idempotent unless it is sent {@link #once}. After a lost response, the
     * call can only succeed or fail with OUTCOME_UNKNOWN.
     */
    public static <T> PeerCall<T> write(Duration timeout, Function<Peer, CompletableFuture<T>> remote) {
        return new PeerCall<>(true, timeout, remote);
    }

    /** Runs in place of the request when the target is this node. It must not block. */
    public PeerCall<T> locally(Supplier<CompletableFuture<T>> shortcut) {
        local = shortcut;
        return this;
    }

    /** Sends nothing to a node that gossip suspects. For attempts that take long to time out. */
    public PeerCall<T> skippingSuspects() {
        skipsSuspects = true;
        return this;
    }

    /** Makes one attempt. */
    public PeerCall<T> once() {
        repeat = Repeat.NEVER;
        return this;
    }

    /** Tries each node once without a pause, and then fails as the first one did. It does not wait for an election. */
    public PeerCall<T> oncePerNode() {
        repeat = Repeat.ONCE_PER_NODE;
        return this;
    }

    /**
     * Gives each remote attempt this long, in place of the time that is left. The call's timeout then only prevents new
     * attempts, and the local shortcut must limit itself.
     */
    public PeerCall<T> attemptTimeout(Duration each) {
        attemptTimeout = each;
        return this;
    }

    /**
     * Decides what a final refusal means after a lost response. The function returns the call's result if the refusal
     * shows the earlier attempt's effect, and nothing if the refusal stands.
     */
    public PeerCall<T> whenRefusedAfterUnknown(Function<Error, Optional<T>> result) {
        refusedAfterUnknown = result;
        return this;
    }
}
