package dev.skein.replication.jraft.storage;

import com.google.common.collect.AbstractIterator;
import com.google.protobuf.ByteString;
import dev.skein.proto.replication.v1.FetchedEntry;
import dev.skein.replication.disk.Crc32c;
import dev.skein.replication.jraft.stream.EntrySource;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLog;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.ReadRepair;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves this node's entries to replicas that installed a snapshot. Only committed ones: a replica that was cut off may still hold
 * others at the same indexes. Entries that are not the state machine's go as empty ones, so that the other side's log gets whole.
 *
 * @param repair told when stored bytes aren't what was written; the caller asks another replica
 * @param onStorageFailure told when stored bytes can't be read
 */
public record NodeLogEntries(NodeLog log, ReadRepair repair, Consumer<Throwable> onStorageFailure)
        implements EntrySource {

    @Override
    public Iterator<FetchedEntry> entries(String group, long firstIndex, long lastIndex, boolean verbatim)
            throws IOException {
        GroupLog entries = log.find(group)
                .orElseThrow(() -> new IOException("group: " + group + " (expected: a group of this node)"));
        long first = Math.max(firstIndex, entries.retainedFrom());
        long last = Math.min(lastIndex, entries.committedIndex());
        return new Walk(entries, first, last, verbatim);
    }

    /** Passes what isn't there in one step: it may be as long as a shard's life. */
    private final class Walk extends AbstractIterator<FetchedEntry> {

        private final GroupLog entries;
        private final long last;
        private final boolean verbatim;
        private long next;

        Walk(GroupLog entries, long first, long last, boolean verbatim) {
            this.entries = entries;
            this.next = first;
            this.last = last;
            this.verbatim = verbatim;
        }

        @Override
        protected @Nullable FetchedEntry computeNext() {
            while (next <= last) {
                long index = next;
                Optional<IndexRange> gap = entries.gapAt(index);
                Optional<LogRecord> record = gap.isPresent() ? told(index, gap.get()) : read(entries, index);
                next = 1
                        + gap.or(() -> record.isPresent() ? Optional.empty() : hole(index))
                                .map(IndexRange::to)
                                .orElse(index);
                if (record.isPresent()) {
                    return fetched(record.get(), verbatim);
                }
            }
            return endOfData();
        }

        /** As far as it was asked for; to whom wants the very bytes a gap says nothing. */
        private Optional<LogRecord> told(long index, IndexRange gap) {
            return verbatim
                    ? Optional.empty()
                    : Optional.of(LogRecord.gap(new IndexRange(index, Math.min(last, gap.to()))));
        }

        private Optional<IndexRange> hole(long index) {
            return entries.missingFrom(index).filter(range -> range.from() <= index);
        }
    }

    private Optional<LogRecord> read(GroupLog entries, long index) {
        try {
            return entries.read(index);
        } catch (NodeLogDamagedException damaged) {
            repair.mend(damaged, Duration.ZERO);
            throw damaged;
        } catch (UncheckedIOException failure) {
            onStorageFailure.accept(failure);
            throw failure;
        }
    }

    private static FetchedEntry fetched(LogRecord record, boolean verbatim) {
        ByteBuffer payload = verbatim || record.kind() == LogRecord.Kind.DATA
                ? record.payload().duplicate()
                : ByteBuffer.allocate(0);
        return FetchedEntry.newBuilder()
                .setIndex(record.index())
                .setTerm(record.term())
                .setCrc(Crc32c.of(payload))
                .setData(ByteString.copyFrom(payload))
                .setKind(1 + record.kind().ordinal())
                .build();
    }
}
