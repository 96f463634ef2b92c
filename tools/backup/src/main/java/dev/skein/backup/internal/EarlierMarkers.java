package dev.skein.backup.internal;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * Finds the read markers that held at the restored time, and that compaction removed when their users read on. Such a
 * marker is restored only if its user's later marker still exists, so that an erased user stays erased.
 */
final class EarlierMarkers {

    private record Reader(String channel, String user) {}

    private record Marker(long serial, long timeMillis) {}

    private final List<RemovalTable> removals;
    private final long untilMillis;
    private final ObjLongConsumer<String> found;
    private final Map<Reader, Marker> removed = new HashMap<>();

    /** @param found gets the channel and serial of each */
    EarlierMarkers(List<RemovalTable> removals, long untilMillis, ObjLongConsumer<String> found) {
        this.removals = removals;
        this.untilMillis = untilMillis;
        this.found = found;
    }

    /** Takes the runs of a shard in log order. */
    void add(MessageRun run) throws InvalidProtocolBufferException {
        boolean later = run.getTimeMs() > untilMillis;
        forEachMarker(run, (reader, serial) -> {
            GapCause cause =
                    RemovalTable.lastCause(removals, run.getChannelBytes().toByteArray(), serial);
            if (cause == null) {
                Marker earlier = removed.remove(reader);
                if (later && earlier != null) {
                    found.accept(reader.channel, earlier.serial);
                }
            } else if (!later && cause == GapCause.GAP_CAUSE_DELETED) {
                removed.put(reader, new Marker(serial, run.getTimeMs()));
            }
        });
    }

    /**
     * Takes the runs of a later history after those. It has serials, and thus removals, of its own. Its markers are not
     * restored, even if they are from before the restored time.
     */
    void addOfLaterHistory(MessageRun run, RemovalTable own) throws InvalidProtocolBufferException {
        forEachMarker(run, (reader, serial) -> {
            Marker earlier = removed.get(reader);
            if (earlier != null
                    && earlier.timeMillis < run.getTimeMs()
                    && own.cause(run.getChannelBytes().toByteArray(), serial) == null) {
                found.accept(reader.channel, earlier.serial);
            }
        });
    }

    private static void forEachMarker(MessageRun run, ObjLongConsumer<Reader> target)
            throws InvalidProtocolBufferException {
        for (int i = 0; i < run.getBodiesCount(); i++) {
            MessageBody body = MessageBody.parseFrom(run.getBodies(i));
            if (ChangeKinds.isMarker(body.getChange())) {
                target.accept(new Reader(run.getChannel(), Authors.user(body)), run.getFirstSerial() + i);
            }
        }
    }
}
