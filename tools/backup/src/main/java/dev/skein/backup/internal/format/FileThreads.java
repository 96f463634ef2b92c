package dev.skein.backup.internal.format;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Virtual threads that read or write files for one operation. Tasks start in order, and only a few run at a time, which
 * bounds their buffers. None is still running when this has been closed.
 */
public final class FileThreads implements AutoCloseable {

    /** Enough to hide the latency of an object store. Each holds up to about 1 MiB. */
    public static final int READERS = 16;

    private final ExecutorService threads;

    public FileThreads(String name, int count) {
        threads = Executors.newFixedThreadPool(
                count, Thread.ofVirtual().name(name).factory());
    }

    public static FileThreads readers() {
        return new FileThreads("skein-backup-read", READERS);
    }

    /** Waits for a result. An interrupt cancels the task. */
    public static <T> T await(Future<T> result) {
        try {
            return result.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof Error error) {
                throw error;
            }
            throw failed.getCause() instanceof RuntimeException cause ? cause : new CompletionException(failed);
        } catch (InterruptedException interrupted) {
            result.cancel(true);
            throw cancelled();
        }
    }

    /** What to throw after an {@link InterruptedException}. */
    public static CancellationException cancelled() {
        Thread.currentThread().interrupt();
        return new CancellationException("the operation was cancelled");
    }

    /** Returns the results in the order of the items, or throws the first failure as soon as it happens. */
    public <T, R> List<R> map(List<T> items, Function<T, R> task) {
        var finished = new ExecutorCompletionService<R>(threads);
        List<Future<R>> results = items.stream()
                .map(item -> finished.submit(() -> task.apply(item)))
                .toList();
        try {
            for (int i = 0; i < results.size(); i++) {
                await(finished.take());
            }
        } catch (InterruptedException interrupted) {
            throw cancelled();
        }
        return results.stream().map(FileThreads::await).toList();
    }

    /** Like {@link #map}, without results. */
    public <T> void forEach(List<T> items, Consumer<T> task) {
        map(items, item -> {
            task.accept(item);
            return item;
        });
    }

    <T> Future<T> submit(Callable<T> task) {
        return threads.submit(task);
    }

    /** Waits even on an interrupted thread, because a directory's lock may be released next. */
    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
