package dev.skein.backup.internal.format;

import dev.skein.proto.replication.v1.ChannelRecord;
import dev.skein.proto.replication.v1.ExportChunk;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads all channel records of a shard as of one file, in order. It merges the last complete list with the later
 * deltas, and holds one chunk of each. Used by one thread.
 */
public final class ChannelListReader implements AutoCloseable {

    private final List<Source> sources;

    /** Those with a record left. Of equal records, the newest comes first. */
    private final PriorityQueue<Source> heads = new PriorityQueue<>(
            Comparator.comparing(Source::peek, ChannelRecords.ORDER).thenComparingInt(source -> -source.position));

    /** @param files a complete list, then deltas, oldest first */
    ChannelListReader(List<ShardFile> files) {
        sources = IntStream.range(0, files.size())
                .mapToObj(i -> new Source(files.get(i), i))
                .toList();
        try {
            try (FileThreads readers = FileThreads.readers()) {
                readers.forEach(sources, Source::fill);
            }
            sources.stream().filter(Source::fill).forEach(heads::add);
        } catch (RuntimeException failed) {
            close();
            throw failed;
        }
    }

    public boolean hasNext() {
        while (!heads.isEmpty() && heads.element().peek().getRemoved()) {
            take();
        }
        return !heads.isEmpty();
    }

    /** The next record, which stays the next. Call {@link #hasNext} first. */
    public ChannelRecord peek() {
        return heads.element().peek();
    }

    /** Call {@link #hasNext} first. */
    public ChannelRecord next() {
        return take();
    }

    /** The file's last chunk without its channels, once all were read. */
    public ExportChunk end() {
        return sources.getLast().last.toBuilder()
                .clearChannels()
                .clearPending()
                .clearChangedChannels()
                .build();
    }

    @Override
    public void close() {
        sources.forEach(Source::close);
    }

    /** Also drops the older versions of the record. */
    private ChannelRecord take() {
        ChannelRecord newest = peek();
        do {
            Source source = heads.remove();
            source.records.remove();
            if (source.fill()) {
                heads.add(source);
            }
        } while (!heads.isEmpty() && ChannelRecords.ORDER.compare(peek(), newest) == 0);
        return newest;
    }

    private static final class Source {
        final ShardFile file;
        final int position;
        final ChannelRecords numbering = new ChannelRecords();
        final Deque<ChannelRecord> records = new ArrayDeque<>();
        ExportChunk last = ExportChunk.getDefaultInstance();
        private @Nullable ShardFileReader reader;

        Source(ShardFile file, int position) {
            this.file = file;
            this.position = position;
        }

        ChannelRecord peek() {
            return records.element();
        }

        /** Reads on until there is a record; false at the end. */
        boolean fill() {
            if (reader == null) {
                reader = file.ownChannels();
            }
            while (records.isEmpty() && reader.hasNext()) {
                last = reader.next();
                records.addAll(numbering.of(last));
            }
            if (records.isEmpty() && !last.hasEnd()) {
                throw file.damaged("the last record is missing");
            }
            return !records.isEmpty();
        }

        void close() {
            if (reader != null) {
                reader.close();
            }
        }
    }
}
