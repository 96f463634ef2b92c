package dev.skein.backup.internal;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.wire.ChangeKinds;

/**
 * Counts the edits and appends that a restored message may have had at the restored time, and lacks now. An edit
 * replaces them once they reach their limit. That leaves the same gap as a deletion, so they must stay removed.
 *
 * @param settled the removals that are known to lie before the restored time
 */
record RemovedRevisions(RemovalTable settled, RemovalTable removals, Shortfall found) {

    /** Takes a message from before the restored time that is left out. */
    void add(MessageRun run, int ordinal) throws InvalidProtocolBufferException {
        Change change = MessageBody.parseFrom(run.getBodies(ordinal)).getChange();
        byte[] channel = run.getChannelBytes().toByteArray();
        if (ChangeKinds.isRevision(change.getKind())
                && removals.cause(channel, change.getTarget()) == null
                && settled.cause(channel, run.getFirstSerial() + ordinal) != GapCause.GAP_CAUSE_DELETED) {
            found.add(run.getChannel(), 1);
        }
    }
}
