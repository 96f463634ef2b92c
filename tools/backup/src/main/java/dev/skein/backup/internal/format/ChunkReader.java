package dev.skein.backup.internal.format;

import dev.skein.proto.replication.v1.ExportChunk;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads one section of several shard files, in their order. Other threads read the next chunk and open the next files
 * meanwhile, so the caller does not wait for a round trip per file. Used by one thread.
 */
public final class ChunkReader implements AutoCloseable {

    /**
     * A chunk and where it is from. An empty section yields one empty chunk.
     *
     * @param fileBytes its size in the file
     * @param last whether it ends the file's section
     */
    public record Chunk(ShardFile file, ExportChunk content, long fileBytes, boolean last) {}

    private record Step(Chunk chunk, ShardFileReader reader) {}

    private final Iterator<ShardFile> files;
    private final Function<ShardFile, ShardFileReader> section;
    private final FileThreads threads;
    private final Deque<Future<Step>> ahead = new ArrayDeque<>();

    // Guarded by this.
    private final Set<ShardFileReader> open = new HashSet<>();
    private boolean closed;

    /** @param filesAhead how many files are open at once, each with one chunk in memory */
    public ChunkReader(
            List<ShardFile> files, Function<ShardFile, ShardFileReader> section, FileThreads threads, int filesAhead) {
        this.files = files.iterator();
        this.section = section;
        this.threads = threads;
        for (int i = 0; i < filesAhead; i++) {
            startFile();
        }
    }

    /** Reads all chunks, with threads of its own. */
    public static void forEach(
            List<ShardFile> files, Function<ShardFile, ShardFileReader> section, Consumer<Chunk> target) {
        try (FileThreads threads = FileThreads.readers();
                ChunkReader chunks = new ChunkReader(files, section, threads, FileThreads.READERS)) {
            while (chunks.hasNext()) {
                target.accept(chunks.next());
            }
        }
    }

    public boolean hasNext() {
        return !ahead.isEmpty();
    }

    public Chunk next() {
        Step step = FileThreads.await(ahead.remove());
        if (step.chunk.last) {
            release(step.reader);
            startFile();
        } else {
            ahead.addFirst(threads.submit(() -> read(step.chunk.file, step.reader)));
        }
        return step.chunk;
    }

    @Override
    public synchronized void close() {
        closed = true;
        ahead.forEach(step -> step.cancel(true));
        open.forEach(ShardFileReader::close);
        open.clear();
    }

    private void startFile() {
        if (files.hasNext()) {
            ShardFile file = files.next();
            ahead.addLast(threads.submit(() -> read(file, register(section.apply(file)))));
        }
    }

    private static Step read(ShardFile file, ShardFileReader reader) {
        long before = reader.position();
        ExportChunk content = reader.hasNext() ? reader.next() : ExportChunk.getDefaultInstance();
        return new Step(new Chunk(file, content, reader.position() - before, !reader.hasNext()), reader);
    }

    private synchronized ShardFileReader register(ShardFileReader reader) {
        if (closed) {
            reader.close();
            throw new CancellationException("the reader is closed");
        }
        open.add(reader);
        return reader;
    }

    private synchronized void release(ShardFileReader reader) {
        open.remove(reader);
        reader.close();
    }
}
