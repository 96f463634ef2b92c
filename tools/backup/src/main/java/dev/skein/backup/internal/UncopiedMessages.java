package dev.skein.backup.internal;

import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ShardSummary;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The messages that came and went between the two increments around the restored time. The backup has neither their
 * keys nor their times.
 */
final class UncopiedMessages {

    private static final String TEXT_IS_BACK = "text that was deleted or edited before the restored time may be back";

    private final Shortfall messages = new Shortfall();
    private final Shortfall changes = new Shortfall();
    private boolean forgottenMessages;
    private boolean forgottenChanges;

    /** @param hasChanges whether they may have been edits or deletions of messages that come back */
    void find(RestorePlan.Shard shard, LateChanges late, boolean hasChanges) {
        if (shard.settledFiles() == shard.files().size()) {
            return;
        }
        boolean undone = !shard.hasLaterRemovals();
        Optional<ShardFile> earlier = shard.settled();
        ShardFile next = shard.files().get(shard.settledFiles());
        boolean withTrimmed = undone && earlier.isPresent();
        ShardSummary floor = withTrimmed ? summary(next) : ShardSummary.getDefaultInstance();
        long earlierFloor =
                floor.getSerialFloor() > 0 ? summary(earlier.orElseThrow()).getSerialFloor() : 0;
        if (withTrimmed
                && floor.getFloorTimeMs() > earlier.orElseThrow().record().getTimeMs()) {
            forgottenMessages = true;
            forgottenChanges |= hasChanges;
        }
        // A channel with many gaps has several records.
        AtomicReference<String> previous = new AtomicReference<>();
        AtomicLong counted = new AtomicLong();
        try (ChannelCursor settled = new ChannelCursor(earlier)) {
            next.forEachChannel(channel -> {
                long copied = settled.lastSerial(channel.getChannelBytes());
                long last = late.lastPossibleSerial(channel.getChannel());
                long missing = 0;
                if (!channel.getChannel().equals(previous.getAndSet(channel.getChannel()))) {
                    long trimmed = withTrimmed ? channel.getFirstSerial() - 1 : 0;
                    counted.set(Math.max(copied, trimmed));
                    if (!mayStartAt(floor, channel)) {
                        missing = Math.max(0, Math.min(last, trimmed) - (copied > 0 ? copied : earlierFloor));
                    }
                }
                for (HistoryGap gap : channel.getGapsList()) {
                    if (undone || gap.getCause() == GapCause.GAP_CAUSE_SUPERSEDED) {
                        long before = Math.max(counted.get(), gap.getFirstSerial() - 1);
                        missing += Math.max(0, Math.min(last, gap.getLastSerial()) - before);
                    }
                }
                messages.add(channel.getChannel(), missing);
                changes.add(channel.getChannel(), undone && hasChanges && copied > 0 ? missing : 0);
            });
        }
    }

    Stream<String> notes() {
        String forgotten = "channels were forgotten before a backup copied their messages around the restored time"
                + (forgottenChanges ? ", so " + TEXT_IS_BACK : "");
        return Stream.of(
                        messages.note("messages around the restored time were removed before a backup copied them,"
                                + " so keys may have an older value or none"),
                        changes.note(TEXT_IS_BACK + ", because these messages may have been such changes"),
                        Stream.of(forgotten).filter(note -> forgottenMessages))
                .flatMap(note -> note);
    }

    /** A new channel starts above the serials of the forgotten ones, and records those as trimmed. */
    private static boolean mayStartAt(ShardSummary floor, ChannelState channel) {
        return channel.getFirstSerial() - 1 <= floor.getSerialFloor()
                && channel.getTrimmedTimeMs() <= floor.getFloorTimeMs();
    }

    private static ShardSummary summary(ShardFile file) {
        return file.forEachChannel(channel -> {});
    }
}
