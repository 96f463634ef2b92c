package dev.skein.replication.jraft.storage;

import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import dev.skein.replication.nodelog.GroupLog;
import org.jspecify.annotations.Nullable;

/**
 * Gives a leader's replicator the term of an entry that cannot be read. JRaft reads the whole previous entry to put its
 * term into a request. If that read fails for a probe, the replicator throws without releasing its lock, which blocks
 * the replica's shutdown and the Raft threads that all groups share.
 *
 * <p>JRaft uses one method for terms and payloads, so only the call stack tells them apart. It is inspected only after
 * a read has failed. Thread-safe.
 */
final class ProbeTerm {

    private ProbeTerm() {}

    /** An entry that has only its index and term, if the caller needs nothing else; otherwise null. */
    static @Nullable LogEntry of(GroupLog log, long index) {
        long term = log.termAt(index);
        if (term == 0 || !StackWalker.getInstance().walk(frames -> frames.anyMatch(ProbeTerm::needsOnlyTheTerm))) {
            return null;
        }
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_NO_OP);
        entry.setId(new LogId(index, term));
        return entry;
    }

    private static boolean needsOnlyTheTerm(StackWalker.StackFrame frame) {
        return frame.getClassName().equals(Replicator.class.getName())
                && frame.getMethodName().equals("fillCommonFields");
    }
}
