package dev.skein.replication.erasure;

import com.google.protobuf.UnsafeByteOperations;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLog;
import dev.skein.replication.nodelog.RecordCopies;
import dev.skein.replication.shard.removal.Redactor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Copies for the repair of corrupt records. The other node may have erased less than this one, or more: a record that
 * Raft has released here is redacted again, and one that Raft may still apply or replicate must be unredacted.
 *
 * @param erases whether the node's feature level allows erasure
 */
record RedactedCopies(
        RecordCopies peers, NodeLog log, ErasureSite site, UnredactedCopies unredacted, BooleanSupplier erases)
        implements RecordCopies {

    @Override
    public Optional<LogRecord> copy(String group, long index) {
        Optional<LogRecord> copy = peers.copy(group, index);
        boolean message = copy.isPresent() && copy.get().kind() == LogRecord.Kind.DATA && GroupNames.isShard(group);
        if (!message || !erases.getAsBoolean()) {
            return copy;
        }
        if (index >= log.find(group).map(GroupLog::firstIndex).orElse(0L)) {
            return copy.filter(record -> !Redactor.isRedacted(UnsafeByteOperations.unsafeWrap(record.payload())));
        }
        Optional<LogRecord> redacted = redact(group, copy.get());
        if (redacted.isEmpty()) {
            redactLater(group, index);
        }
        return redacted.or(() -> copy);
    }

    private Optional<LogRecord> redact(String group, LogRecord record) {
        try {
            return site.running(group)
                    .filter(replica -> replica.machine().appliedIndex() >= record.index())
                    .map(replica -> replica.redact(List.of(record)).get(0));
        } catch (ReplicationException stoppedOrLoading) {
            return Optional.empty();
        }
    }

    private void redactLater(String group, long index) {
        try {
            unredacted.add(group, index);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
