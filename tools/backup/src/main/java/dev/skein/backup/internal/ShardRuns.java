package dev.skein.backup.internal;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.skein.backup.internal.format.ChunkReader;
import dev.skein.backup.internal.format.FileThreads;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.replication.v1.MessageRun;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** The runs of a source shard's files, with its {@link KeptMessages}: by time, and each channel's by serial. */
final class ShardRuns implements AutoCloseable {

    /** A run and where it is from. */
    record Read(MessageRun run, ShardFile file) {}

    private final Source own;
    private final Source kept;
    private final Deque<Read> simultaneous = new ArrayDeque<>();

    /** @param listener gets the size in the file of each chunk of the plan's files, and 0 for each other one */
    ShardRuns(RestorePlan.Shard plan, FileThreads threads, int filesAhead, LongConsumer listener) {
        own = new Source(open(plan.files(), threads, filesAhead), List::of, listener);
        kept = plan.kept()
                .map(old -> new Source(
                        open(old.files(), threads, 1), new KeptMessages.Filter(old), bytes -> listener.accept(0)))
                .orElseGet(() -> new Source(open(List.of(), threads, 1), List::of, listener));
    }

    boolean hasNext() {
        return !simultaneous.isEmpty() || own.hasNext() || kept.hasNext();
    }

    Read next() {
        if (simultaneous.isEmpty()) {
            if (kept.nextMillis() != own.nextMillis()) {
                return (kept.nextMillis() < own.nextMillis() ? kept : own).runs.remove();
            }
            mergeAt(own.nextMillis());
        }
        return simultaneous.remove();
    }

    @Override
    public void close() {
        own.chunks.close();
        kept.chunks.close();
    }

    /** A message that was removed while the full copy was made is in both. */
    private void mergeAt(long timeMillis) {
        List<Read> all = new ArrayList<>();
        Map<String, RangeSet<Long>> copied = new HashMap<>();
        while (own.nextMillis() == timeMillis) {
            Read read = own.runs.remove();
            long first = read.run.getFirstSerial();
            copied.computeIfAbsent(read.run.getChannel(), name -> TreeRangeSet.create())
                    .add(Range.closedOpen(first, first + read.run.getBodiesCount()));
            all.add(read);
        }
        while (kept.nextMillis() == timeMillis) {
            Read old = kept.runs.remove();
            RangeSet<Long> serials = copied.getOrDefault(old.run.getChannel(), TreeRangeSet.create());
            RunSlices.filter(old.run, serial -> !serials.contains(serial), part -> all.add(new Read(part, old.file)));
        }
        all.sort(Comparator.comparingLong(each -> each.run.getFirstSerial()));
        simultaneous.addAll(all);
    }

    private static ChunkReader open(List<ShardFile> files, FileThreads threads, int filesAhead) {
        return new ChunkReader(ShardFile.withRuns(files), ShardFile::runs, threads, filesAhead);
    }

    /** Holds the wanted parts of one chunk's runs at a time. */
    private static final class Source {
        final ChunkReader chunks;
        final Deque<Read> runs = new ArrayDeque<>();
        private final Function<MessageRun, List<MessageRun>> wanted;
        private final LongConsumer listener;

        Source(ChunkReader chunks, Function<MessageRun, List<MessageRun>> wanted, LongConsumer listener) {
            this.chunks = chunks;
            this.wanted = wanted;
            this.listener = listener;
        }

        boolean hasNext() {
            while (runs.isEmpty() && chunks.hasNext()) {
                ChunkReader.Chunk chunk = chunks.next();
                for (MessageRun run : chunk.content().getRunsList()) {
                    wanted.apply(run).forEach(part -> runs.add(new Read(part, chunk.file())));
                }
                listener.accept(chunk.fileBytes());
            }
            return !runs.isEmpty();
        }

        /** The highest time at the end. */
        long nextMillis() {
            return hasNext() ? runs.element().run.getTimeMs() : Long.MAX_VALUE;
        }
    }
}
