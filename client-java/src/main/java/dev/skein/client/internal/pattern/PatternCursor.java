package dev.skein.client.internal.pattern;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.PatternEvent;
import dev.skein.proto.client.v1.PatternPosition;
import dev.skein.wire.PatternToken;
import java.util.ArrayList;
import java.util.List;

/** A position in every shard, from which a resume token is made only on demand. Thread-safe. */
final class PatternCursor {
    private final PatternToken start;
    private final List<PatternPosition> positions;

    PatternCursor(PatternToken start) {
        this.start = start;
        this.positions = new ArrayList<>(start.positions());
    }

    /** The shard's position directly after an event. */
    static PatternPosition after(PatternEvent event, long epoch) {
        return event.hasGap()
                ? event.getGap().getAfter()
                : PatternPosition.newBuilder()
                        .setEpoch(epoch)
                        .setIndex(event.getIndex())
                        .setShardSerial(event.getMessage().getShardSerial())
                        .setTimeMs(event.getMessage().getTimeMs())
                        .build();
    }

    boolean hasShard(int shard) {
        return shard >= 0 && shard < start.positions().size();
    }

    synchronized void advance(int shard, PatternPosition position) {
        positions.set(shard, position);
    }

    synchronized PatternCursor copy() {
        return new PatternCursor(new PatternToken(start.clusterId(), start.pattern(), positions));
    }

    synchronized ByteString token() {
        return new PatternToken(start.clusterId(), start.pattern(), positions).encode();
    }
}
