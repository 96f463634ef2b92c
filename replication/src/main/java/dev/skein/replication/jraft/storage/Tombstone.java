package dev.skein.replication.jraft.storage;

import com.alipay.sofa.jraft.entity.LogId;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.datadir.SlotFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What stands for a replica that was deleted because its group had let it go. When its node gets the group's replica again, Raft knows it by the same name as the deleted one: it votes
 * only once it has as much again as that one can have had, so that nobody whom that one would have refused is elected.
 *
 * <p>A forced recovery leaves one with every surviving replica, which then votes only once it has the forced entries.
 *
 * @param stage what has become of the replica
 * @param term the last term that the deleted replica knew; what it acknowledged then is no promise any more
 * @param endTerm with {@code endIndex}: no entry of the deleted replica came after this one
 * @param endIndex see {@code endTerm}
 */
public record Tombstone(Stage stage, long term, long endTerm, long endIndex) {

    /** What has become of the replica. */
    public enum Stage {
        /** Some of its data may still be there. */
        DELETING,
        DELETED,
        /** The node has a replica of the group again. */
        REPLACED
    }

    private static final String FILE = "tombstone";

    /**
     * Reads a group's.
     *
     * @param group the group's directory
     * @throws NodeLogDamagedException when it can't be believed
     */
    public static Optional<Tombstone> read(Path group) throws IOException {
        return SlotFile.read(group.resolve(FILE))
                .map(value -> new Tombstone(
                        Stage.values()[value.getInt()], value.getLong(), value.getLong(), value.getLong()));
    }

    /** Writes it in place of an earlier one; durable on return. */
    public void write(Path group) throws IOException {
        byte[] value = ByteBuffer.allocate(Integer.BYTES + 3 * Long.BYTES)
                .putInt(stage.ordinal())
                .putLong(term)
                .putLong(endTerm)
                .putLong(endIndex)
                .array();
        SlotFile.create(group.resolve(FILE), value).close();
    }

    /** The same replica, later. */
    public Tombstone at(Stage later) {
        return new Tombstone(later, term, endTerm, endIndex);
    }

    /** Whether an acknowledgement can be the deleted replica's, and not that of one after it. */
    public boolean covers(long ofTerm, long index) {
        return ofTerm <= term && (ofTerm < endTerm || index <= endIndex);
    }

    /** Whether a replica whose log ends there has all that the deleted one can have had. */
    public boolean isReachedBy(LogId last) {
        return last.compareTo(new LogId(endIndex, endTerm)) >= 0;
    }
}
