package dev.skein.client.internal.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.wire.ChangeKinds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * Finds the edits and appends that held at the restored time, and that a later edit replaced because their message had
 * reached {@link Limits#REVISIONS_MAX}. Without them the message would show its first text.
 *
 * <p>Their gaps look like those of a deletion. They count as replaced only if that edit is the message's first
 * remaining revision, and if there can have been enough of them, including serials that no increment has copied.
 */
final class EarlierRevisions {

    /** Fewer copied revisions may well have been deleted one by one, in a channel that compacts many messages. */
    private static final int COPIED_MIN = 128;

    private record Target(String channel, long serial) {}

    private final List<RemovalTable> settled;
    private final List<RemovalTable> removals;
    private final long untilMillis;
    private final ObjLongConsumer<String> found;
    private final Shortfall inDoubt;
    private final Map<Target, Removed> removed = new HashMap<>();

    /** The messages that were read so far, for each channel with a removed revision. */
    private final Map<String, Long> copied = new HashMap<>();

    private static final class Removed {
        final List<Long> restorable = new ArrayList<>();

        final long uncopiedBefore;
        long count;

        Removed(long uncopiedBefore) {
            this.uncopiedBefore = uncopiedBefore;
        }
    }

    /**
     * @param settled the removals that are known to lie before the restored time
     * @param found gets the channel and serial of each
     * @param inDoubt counts those that stay removed although they may have been replaced
     */
    EarlierRevisions(
            List<RemovalTable> settled,
            List<RemovalTable> removals,
            long untilMillis,
            ObjLongConsumer<String> found,
            Shortfall inDoubt) {
        this.inDoubt = inDoubt;
        this.settled = settled;
        this.removals = removals;
        this.untilMillis = untilMillis;
        this.found = found;
    }

    /** Takes the runs of a shard in log order. */
    void add(MessageRun run) throws InvalidProtocolBufferException {
        for (int i = 0; i < run.getBodiesCount(); i++) {
            Change change = MessageBody.parseFrom(run.getBodies(i)).getChange();
            copied.computeIfPresent(run.getChannel(), (channel, messages) -> messages + 1);
            if (ChangeKinds.isRevision(change.getKind())) {
                add(change, run, run.getFirstSerial() + i);
            }
        }
    }

    private void add(Change change, MessageRun run, long serial) {
        Target target = new Target(run.getChannel(), change.getTarget());
        byte[] channel = run.getChannelBytes().toByteArray();
        boolean later = run.getTimeMs() > untilMillis;
        if (RemovalTable.lastCause(removals, channel, serial) == null) {
            Removed earlier = removed.remove(target);
            if (earlier != null
                    && later
                    && change.getKind() == ChangeKind.CHANGE_KIND_EDIT
                    && earlier.count + uncopied(target.channel, serial) - earlier.uncopiedBefore
                            >= Limits.REVISIONS_MAX) {
                restore(target.channel, earlier);
            }
        } else if (RemovalTable.lastCause(settled, channel, serial) == null) {
            Removed earlier = removed.computeIfAbsent(target, key -> new Removed(uncopied(key.channel, serial)));
            earlier.count++;
            if (!later) {
                earlier.restorable.add(serial);
            }
        }
    }

    private void restore(String channel, Removed earlier) {
        if (earlier.count >= COPIED_MIN) {
            earlier.restorable.forEach(serial -> found.accept(channel, serial));
        } else {
            inDoubt.add(channel, earlier.restorable.size());
        }
    }

    /** Only differences between two results for a channel have a meaning. */
    private long uncopied(String channel, long serial) {
        return serial - copied.computeIfAbsent(channel, name -> 0L);
    }
}
