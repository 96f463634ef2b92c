package dev.skein.server.testing;

import dev.skein.server.audit.Audit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** An audit log in memory, for nodes without a data directory. */
public final class RecordingAudit implements Audit {

    public final List<Action> actions = new CopyOnWriteArrayList<>();

    @Override
    public <T> CompletableFuture<T> record(Action action, Supplier<CompletableFuture<T>> work) {
        actions.add(action);
        return work.get();
    }
}
