package dev.skein.backup.internal;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * Finds the read markers that held at the restored time, and that compaction removed when their users read on. Such a
 * marker is restored only if its user's later marker still exists, so that an erased user stays erased.
 */
final class EarlierMarkers {

    private record Reader(String channel, String user) {}

    private final RemovalTable removals;
    private final long untilMillis;
    private final ObjLongConsumer<String> found;
    private final Map<Reader, Long> removed = new HashMap<>();

    /** @param found gets the channel and serial of each */
    EarlierMarkers(RemovalTable removals, long untilMillis, ObjLongConsumer<String> found) {
        this.removals = removals;
        this.untilMillis = untilMillis;
        this.found = found;
    }

    /** Takes the runs of a shard in log order. */
    void add(MessageRun run) throws InvalidProtocolBufferException {
        boolean later = run.getTimeMs() > untilMillis;
        forEachMarker(run, (reader, serial) -> {
            GapCause cause = removals.cause(run.getChannelBytes().toByteArray(), serial);
            if (cause == null) {
                Long earlier = removed.remove(reader);
                if (later && earlier != null) {
                    found.accept(reader.channel, earlier);
                }
            } else if (!later && cause == GapCause.GAP_CAUSE_DELETED) {
                removed.put(reader, serial);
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
