package dev.skein.server.audit;

import dev.skein.server.access.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
     * @param tenant whose admins may read the record; empty: only the cluster's
     */
    record Action(String actor, String address, String name, String target, String details, String tenant) {

        public Action(String actor, String address, String name, String target, String details) {
            this(actor, address, name, target, details, "");
        }

        /** @param caller null without access control */
        public static Action of(@Nullable Caller caller, String address, String name, String target, String details) {
            return caller == null
                    ? new Action("", address, name, target, details)
                    : new Action(caller.holder(), address, name, target, details, caller.tenant());
        }
    }
}
