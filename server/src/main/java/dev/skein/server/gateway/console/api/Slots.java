package dev.skein.server.gateway.console.api;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.skein.core.Checks;
import dev.skein.replication.ReplicationException;
import dev.skein.wire.Errors;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Limits work in progress on this node. One tenant gets an eighth, and all of them leave a quarter. Thread-safe. */
final class Slots {

    private final String name;
    private final int max;

    /** By tenant. The empty name stands for everybody else. */
    private final Multiset<String> taken = HashMultiset.create();

    Slots(String name, int max) {
        this.name = name;
        this.max = max;
    }

    /** Returns what frees the slot. Throws OVERLOADED if there is none. */
    synchronized Runnable acquire(String tenant) {
        int ofAll = tenant.isEmpty() ? max : max - max / 4;
        int own = tenant.isEmpty() ? max : Math.max(1, max / 8);
        if (taken.size() >= ofAll || taken.count(tenant) >= own) {
            throw new ReplicationException(
                    Errors.overloaded(Checks.text(name, "too many", "at most " + own + " at a time on a node")));
        }
        taken.add(tenant);
        return () -> release(tenant);
    }

    <T> CompletableFuture<T> run(String tenant, Supplier<CompletableFuture<T>> work) {
        Runnable release = acquire(tenant);
        return CompletableFuture.completedFuture(work)
                .thenCompose(Supplier::get)
                .whenComplete((_, _) -> release.run());
    }

    private synchronized void release(String tenant) {
        taken.remove(tenant);
    }
}
