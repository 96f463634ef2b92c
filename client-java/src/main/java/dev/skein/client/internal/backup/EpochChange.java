package dev.skein.client.internal.backup;

import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.client.internal.backup.format.ShardFileReader;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.proto.replication.v1.ShardSummary;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * A shard across a forced recovery. The new epoch shares a prefix of each channel with the old one, and assigns the
 * later serials again.
 *
 * @param before the last file of the old epoch
 * @param after a file of a later epoch
 */
record EpochChange(ShardFile before, ShardFile after) {

    @FunctionalInterface
    private interface Visitor {
        void visit(ChannelState old, long sharedSerial, List<ChannelState> later);
    }

    /** The retained serials of the old epoch that the new one does not share, including those in gaps. */
    long lostSerials() {
        LongAdder lost = new LongAdder();
        join((old, shared, later) ->
                lost.add(Math.max(0, old.getLastSerial() - Math.max(shared, old.getFirstSerial() - 1))));
        return lost.sum();
    }

    /** Whether the later file shows that the shard had moved on from the earlier one at a time. */
    boolean hasContinuedAt(long timeMillis) {
        if (after.record().getTimeMs() <= timeMillis) {
            return true;
        }
        try (ShardFileReader runs = after.runs()) {
            while (runs.hasNext()) {
                for (MessageRun run : runs.next().getRunsList()) {
                    if (run.getTimeMs() > before.record().getTimeMs()) {
                        return run.getTimeMs() <= timeMillis;
                    }
                }
            }
        }
        return false;
    }

    /** For each channel of the old epoch, what the later one has removed of the shared serials. */
    void forEachRemoval(Consumer<ChannelState> target) {
        join((old, shared, later) -> {
            long first = later.isEmpty() ? Long.MAX_VALUE : later.get(0).getFirstSerial();
            ChannelState.Builder cut = ChannelState.newBuilder().setChannel(old.getChannel());
            target.accept(cut.setFirstSerial(Math.min(first, shared + 1)).build());
            for (ChannelState state : later) {
                cut.clearFirstSerial().clearGaps();
                state.getGapsList().stream()
                        .filter(gap -> gap.getFirstSerial() <= shared)
                        .forEach(gap ->
                                cut.addGaps(gap.toBuilder().setLastSerial(Math.min(gap.getLastSerial(), shared))));
                target.accept(cut.build());
            }
        });
    }

    private void join(Visitor visitor) {
        long epoch = before.record().getHeader().getEpoch();
        ShardSummary summary = after.forEachChannel(channel -> {});
        long forgotten = summary.getEpochsList().contains(epoch) ? summary.getSerialFloor() : 0;
        try (ChannelCursor cursor = new ChannelCursor(Optional.of(after))) {
            before.forEachChannel(old -> {
                // Only a channel's first record has its serials.
                if (old.getLastSerial() > 0) {
                    List<ChannelState> later = cursor.find(old.getChannelBytes());
                    visitor.visit(old, later.isEmpty() ? forgotten : sharedSerial(later.get(0), epoch), later);
                }
            });
        }
    }

    private static long sharedSerial(ChannelState later, long epoch) {
        return later.getEpochsList().stream()
                .filter(each -> each.getEpoch() == epoch)
                .mapToLong(Position::getSerial)
                .findFirst()
                .orElse(0);
    }
}
