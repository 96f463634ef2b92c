package dev.skein.client.internal.backup;

import dev.skein.core.text.Durations;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.replication.v1.MessageRun;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The messages that the restore of one namespace cannot keep, or may have to delete again. */
final class RestoreLosses {

    /** Earlier values of keys that stay removed because of a deletion. */
    final Shortfall withheld = new Shortfall();

    /** Restored messages whose time to live has passed since the backup. */
    final Shortfall expired = new Shortfall();

    /** Messages of erased users, which stay removed. */
    final Shortfall erased = new Shortfall();

    /** Messages that come back although their deletion may lie before the restored time. */
    final Shortfall deletedAtUnknownTime = new Shortfall();

    /** Rooms that keep changes from the increment after the restored time. */
    final Shortfall roomsNotUndone = new Shortfall();

    final long nowMillis;

    private final Shortfall tooOld = new Shortfall();
    private final Shortfall neverCopied = new Shortfall();
    private final long ageMillis;

    /** @param ageMillis the retention age of the restored namespace; 0: none */
    RestoreLosses(long ageMillis, long nowMillis) {
        this.ageMillis = ageMillis;
        this.nowMillis = nowMillis;
    }

    void checkAge(MessageRun run) {
        if (ageMillis > 0 && nowMillis - run.getTimeMs() >= ageMillis) {
            tooOld.add(run.getChannel(), run.getBodiesCount());
        }
    }

    /**
     * Counts the messages that came and went between the two increments around the restored time. The backup has
     * neither their keys nor their times.
     */
    void findNeverCopied(RestorePlan.Shard shard) {
        if (shard.settledFiles() == shard.files().size()) {
            return;
        }
        boolean undone = !shard.hasLaterRemovals();
        try (ChannelCursor settled = new ChannelCursor(shard.settled())) {
            shard.files().get(shard.settledFiles()).forEachChannel(channel -> {
                long copied = settled.lastSerial(channel.getChannelBytes());
                for (HistoryGap gap : channel.getGapsList()) {
                    if (undone || gap.getCause() == GapCause.GAP_CAUSE_SUPERSEDED) {
                        neverCopied.add(
                                channel.getChannel(), gap.getLastSerial() - Math.max(copied, gap.getFirstSerial() - 1));
                    }
                }
            });
        }
    }

    List<String> notes() {
        return Stream.of(
                        tooOld.note("retention is about to remove restored messages that are older than "
                                + Durations.format(Duration.ofMillis(ageMillis))
                                + "; to keep them, restore with another retention age"),
                        expired.note("the time to live of restored messages has passed since the backup"),
                        neverCopied.note(
                                "messages around the restored time were superseded or deleted before a backup copied them, so keys may have an older value or none"),
                        withheld.note(
                                "superseded values of keys stay removed, because a deletion in their channel may have been meant for them; undo removals to get them"),
                        erased.note("messages of erased users stay removed"),
                        roomsNotUndone.note(
                                "rooms keep their later removals, bans, roles and settings, because messages that may"
                                        + " have changed those before the restored time are gone"),
                        deletedAtUnknownTime.note("messages come back that were deleted between the two increments"
                                + " around the restored time, perhaps before it"))
                .flatMap(note -> note)
                .toList();
    }
}
