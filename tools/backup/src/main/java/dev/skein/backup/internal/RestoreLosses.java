package dev.skein.backup.internal;

import dev.skein.core.text.Durations;
import dev.skein.proto.replication.v1.MessageRun;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The messages that the restore of one namespace cannot keep, or may have to delete again. */
final class RestoreLosses {

    /** Earlier values of keys that stay removed because of a deletion. */
    final Shortfall withheld = new Shortfall();

    /** Edits and appends that stay removed, although a later edit may merely have replaced them. */
    final Shortfall removedRevisions = new Shortfall();

    /** Restored messages whose time to live has passed since the backup. */
    final Shortfall expired = new Shortfall();

    /** Messages of erased users, which stay removed. */
    final Shortfall erased = new Shortfall();

    /** Messages that come back although their deletion may lie before the restored time. */
    final Shortfall deletedAtUnknownTime = new Shortfall();

    /** Messages that come back from a trimmed or forgotten range, which has no record of earlier deletions. */
    final Shortfall trimmedAtUnknownTime = new Shortfall();

    /** Changes of participants after the restored time that a restore keeps. */
    final Shortfall participantsNotUndone = new Shortfall();

    /** Rooms that keep changes from the increment after the restored time. */
    final Shortfall roomsNotUndone = new Shortfall();

    /** Rooms that were deleted after the restored time. */
    final Shortfall roomsRevived = new Shortfall();

    final UncopiedMessages uncopied = new UncopiedMessages();

    final long nowMillis;

    private final Shortfall tooOld = new Shortfall();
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

    List<String> notes() {
        return Stream.of(
                        tooOld.note("retention is about to remove restored messages that are older than "
                                + Durations.format(Duration.ofMillis(ageMillis))
                                + "; to keep them, restore with another retention age"),
                        expired.note("the time to live of restored messages has passed since the backup"),
                        uncopied.notes(),
                        withheld.note(
                                "superseded values of keys stay removed, because a deletion in their channel may have been meant for them; undo removals to get them"),
                        removedRevisions.note("edits stay removed that were deleted or replaced, perhaps after the"
                                + " restored time, so messages may show an earlier text; undo removals to get them"),
                        erased.note("messages of erased users stay removed"),
                        roomsRevived.note("deleted rooms come back closed and without participants; add those again"),
                        roomsNotUndone.note(
                                "rooms keep their later removals, bans, roles and settings, because messages that may"
                                        + " have changed those before the restored time are gone"),
                        deletedAtUnknownTime.note("messages come back that were deleted between the two increments"
                                + " around the restored time, perhaps before it"),
                        trimmedAtUnknownTime.note("messages come back that were trimmed between the two increments"
                                + " around the restored time; the backup cannot show whether they had been deleted"),
                        participantsNotUndone.note("changes of participants after the restored time are kept, because"
                                + " the same participants or their rooms had changed since the increment before it"))
                .flatMap(note -> note)
                .toList();
    }
}
