package dev.skein.client.internal.consumer;

import dev.skein.client.ConsumeOptions;
import dev.skein.client.DeliveryHandler;
import dev.skein.client.SkeinException;
import dev.skein.client.Worker;
import dev.skein.core.Checks;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The workers of one client. {@link #start} and {@link #stopAll} are thread-safe; the rest belongs to the loop. */
public final class Workers {
    private final WorkerContext context;
    private final Set<RunningWorker> running = ConcurrentHashMap.newKeySet();
    private @Nullable String endpoint;

    /** Guarded by this. */
    private boolean closed;

    public Workers(WorkerContext context) {
        this.context = context;
    }

    public synchronized Worker start(String group, ConsumeOptions options, DeliveryHandler handler) {
        Checks.check(!group.isEmpty(), "group", "\"\"", "the name of a group");
        if (closed) {
            throw new IllegalStateException("the client was closed");
        }
        RunningWorker worker = new RunningWorker(group, options, handler, context, running::remove);
        running.add(worker);
        context.loop().execute(() -> {
            worker.connection().start();
            if (endpoint != null) {
                worker.connection().attached(endpoint);
            }
        });
        return worker;
    }

    public void attached(String node) {
        endpoint = node;
        running.forEach(worker -> worker.connection().attached(node));
    }

    public void detached() {
        endpoint = null;
        running.forEach(worker -> worker.connection().detached());
    }

    /** Passes the session's new credential on to the workers' streams. */
    public void refresh(String authorization) {
        running.forEach(worker -> worker.connection().refresh(authorization));
    }

    /** Refuses new workers, stops the others, and waits for them. */
    public void stopAll(Duration timeout) {
        synchronized (this) {
            closed = true;
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        running.forEach(Worker::stop);
        running.forEach(worker -> worker.awaitEnd(deadline - System.nanoTime()));
    }

    /** Ends all workers at once. */
    public void abortAll(SkeinException cause) {
        running.forEach(worker -> worker.connection().end(cause));
    }
}
