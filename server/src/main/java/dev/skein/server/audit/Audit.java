package dev.skein.server.audit;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Records admin actions. Thread-safe; never blocks. */
public interface Audit {

    /**
     * Records that an action begins, runs it, and records its outcome. A failing audit log does not stop the action.
     *
     * @param work may be called on another thread, and must not block
     * @return the result of {@code work}, once its outcome is recorded
     */
    <T> CompletableFuture<T> record(Action action, Supplier<CompletableFuture<T>> work);

    /**
     * An admin action. No part may hold a payload or a secret.
     *
     * @param actor the holder of the credential; empty without access control
     * @param address the caller's network address; empty if unknown
     * @param name for example {@code channel.purge}
     * @param target the channel, namespace, node or key
     * @param details the other arguments
     */
    record Action(String actor, String address, String name, String target, String details) {}
}
