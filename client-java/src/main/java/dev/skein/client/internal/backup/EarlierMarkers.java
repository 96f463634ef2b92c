package dev.skein.client.internal.backup;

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

    private final List<RemovalTable> removals;
    private final long untilMillis;
    private final ObjLongConsumer<String> found;
    private final Map<Reader, Long> removed = new HashMap<>();

    /** @param found gets the channel and serial of each */
    EarlierMarkers(List<RemovalTable> removals, long untilMillis, ObjLongConsumer<String> found) {
        this.removals = removals;
        this.untilMillis = untilMillis;
        this.found = found;
    }

    /** Takes the runs of a shard in log order. */
    void add(MessageRun run) throws InvalidProtocolBufferException {
        add(run, removals);
    }

    /** Takes the runs of a later history after those. It has serials, and thus removals, of its own. */
    void addOfLaterHistory(MessageRun run, RemovalTable own) throws InvalidProtocolBufferException {
        if (run.getTimeMs() > untilMillis) {
            add(run, List.of(own));
        }
    }

    private void add(MessageRun run, List<RemovalTable> tables) throws InvalidProtocolBufferException {
        for (int i = 0; i < run.getBodiesCount(); i++) {
            MessageBody body = MessageBody.parseFrom(run.getBodies(i));
            if (ChangeKinds.isMarker(body.getChange())) {
                add(new Reader(run.getChannel(), Authors.user(body)), run, run.getFirstSerial() + i, tables);
            }
        }
    }

    private void add(Reader reader, MessageRun run, long serial, List<RemovalTable> tables) {
        GapCause cause = RemovalTable.lastCause(tables, run.getChannelBytes().toByteArray(), serial);
        boolean later = run.getTimeMs() > untilMillis;
        if (cause == null) {
            Long earlier = removed.remove(reader);
            if (later && earlier != null) {
                found.accept(reader.channel, earlier);
            }
        } else if (!later && cause == GapCause.GAP_CAUSE_DELETED) {
            removed.put(reader, serial);
        }
    }
}
