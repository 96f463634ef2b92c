package dev.skein.replication.shard.removal;

import com.google.protobuf.ByteString;
import dev.skein.replication.shard.row.ErasureJournal;
import dev.skein.replication.shard.row.PendingWrites;
import java.util.List;
import java.util.function.Consumer;

/** Entries to redact, taken from an {@link Erasure}. It pins a view of the state until it is closed. Used by one thread. */
public final class ErasureBatch implements AutoCloseable {

    private final Redactor redactor;
    private final BatchPlanner plan;
    private final Consumer<PendingWrites> commit;

    ErasureBatch(Redactor redactor, BatchPlanner plan, Consumer<PendingWrites> commit) {
        this.redactor = redactor;
        this.plan = plan;
        this.commit = commit;
    }

    /** Whether no work could be taken. A batch without entries may still be a step of a scan. */
    public boolean isEmpty() {
        return !plan.advances();
    }

    /** Raft indexes, ascending. The caller skips those that its log lacks or that are Raft's own entries. */
    public List<Long> entries() {
        return List.copyOf(plan.entries());
    }

    /** See {@link Redactor#redact}. Also notes when the entry must be looked at again. */
    public ByteString redact(long index, ByteString entry) {
        ByteString redacted = redactor.redact(index, entry);
        if (plan.expiring().remove(index) && redactor.nextExpiryMillis() != Long.MAX_VALUE) {
            ErasureJournal.schedule(plan.changes(), index, redactor.nextExpiryMillis(), redactor.nowMillis());
        }
        return redacted;
    }

    /** Removes the work from the queue. Call it once the rewritten entries are durable. */
    public void done() {
        commit.accept(plan.changes());
    }

    @Override
    public void close() {
        redactor.close();
    }
}
