package dev.skein.server.audit.log;

import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.AuditEntry;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.wire.Errors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the work on this node's {@link AuditStore} on one thread, with group commit. Thread-safe; never blocks. */
final class LocalCopy implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LocalCopy.class);
    private static final int WAITING_MAX = 4_096;

    /** Work that needs the store. */
    interface Task<T> {
        T run(AuditStore store) throws IOException;
    }

    private record Write(List<AuditEntry> entries, CompletableFuture<Void> durable) {}

    private final Path directory;
    private final long bytesMax;
    private final TimeSource time;
    private final ExecutorService thread;
    private final BlockingQueue<Write> writes = new ArrayBlockingQueue<>(WAITING_MAX);
    private volatile boolean enabled;
    // Of the thread.
    private @Nullable AuditStore store;
    private boolean failing;

    LocalCopy(Path directory, long bytesMax, NodeId self, TimeSource time) {
        this.directory = directory;
        this.bytesMax = bytesMax;
        this.time = time;
        this.thread = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), task -> {
            Thread named = new Thread(task, "skein-audit-" + self);
            named.setDaemon(true);
            return named;
        });
    }

    /** Whether an earlier run has written here, which it did only at the required feature level. */
    boolean exists() {
        return Files.isDirectory(directory);
    }

    boolean isEnabled() {
        return enabled;
    }

    /** Allows the use of the directory. Until then, added entries wait in memory. */
    void enable() {
        enabled = true;
        call(opened -> opened);
        commitSoon();
    }

    /** Completes when the entries are durable. */
    CompletableFuture<Void> add(List<AuditEntry> entries) {
        Write write = new Write(entries, new CompletableFuture<>());
        if (!writes.offer(write)) {
            return CompletableFuture.failedFuture(new RejectedExecutionException("the audit queue is full"));
        }
        if (enabled) {
            commitSoon();
        }
        return write.durable();
    }

    <T> CompletableFuture<T> call(Task<T> task) {
        if (!enabled) {
            return CompletableFuture.failedFuture(new ReplicationException(
                    Errors.of(Reason.REASON_STARTING, "the audit log is not open yet; try again")));
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                try {
                    result.complete(task.run(store()));
                } catch (IOException | RuntimeException failed) {
                    result.completeExceptionally(failed);
                }
            });
        } catch (RejectedExecutionException full) {
            result.completeExceptionally(full);
        }
        return result;
    }

    /** Finishes the waiting writes, for a few seconds at most. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            thread.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException stopNow) {
            Thread.currentThread().interrupt();
        }
        thread.shutdownNow();
    }

    private void commitSoon() {
        try {
            thread.execute(this::commit);
        } catch (RejectedExecutionException fullOrClosed) {
            log.debug("the audit write waits for a later commit", fullOrClosed);
        }
    }

    private void commit() {
        List<Write> group = new ArrayList<>();
        if (writes.drainTo(group) == 0) {
            return;
        }
        try {
            store().add(group.stream()
                    .flatMap(write -> write.entries().stream())
                    .toList());
            failing = false;
            group.forEach(write -> write.durable().complete(null));
        } catch (IOException | RuntimeException failed) {
            if (!failing) {
                log.error(
                        "cannot write the audit log in {}: {}; other nodes keep their copies",
                        directory,
                        failed.toString());
            }
            failing = true;
            group.forEach(write -> write.durable().completeExceptionally(failed));
        }
    }

    private AuditStore store() throws IOException {
        if (store == null) {
            store = new AuditStore(directory, bytesMax, time);
        }
        return store;
    }
}
