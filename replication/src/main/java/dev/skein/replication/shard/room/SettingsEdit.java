package dev.skein.replication.shard.room;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.replication.ReplicationException;
import dev.skein.wire.Errors;
import dev.skein.wire.RoomChanges;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/** The changes of a room's settings, description and pins. */
record SettingsEdit(RoomDraft draft, String author, RoomChange change) {

    /** Whatever a creation leaves out has its default. */
    void reset() {
        RoomRecord.Builder room = draft.room;
        room.clearOpen().clearHideHistory().clearSlowModeMs().clearModeratorsOnly();
        configure();
        describe(change.getDescription());
    }

    void update() {
        RoomRecord.Builder room = draft.room;
        long version = RoomRows.version(room);
        if (change.getExpectedVersion() != 0 && change.getExpectedVersion() != version) {
            String text = Checks.text(
                    "change.room.expected_version",
                    Long.toUnsignedString(change.getExpectedVersion()),
                    Long.toString(version));
            throw new ReplicationException(
                    Errors.of(Reason.REASON_VERSION_CONFLICT, text, Map.of("version", Long.toString(version))));
        }
        configure();
        describe(change.hasDescription() ? change.getDescription() : room.getDescription());
        if (draft.isCurrent() && draft.changesRoom()) {
            room.setUpdates(version);
        }
    }

    /** A description outlives its change, so the room records whose erasure must remove it. */
    void describe(String description) {
        RoomRecord.Builder room = draft.room;
        if (draft.isCurrent() && !description.equals(room.getDescription())) {
            room.setDescribedBy(description.isEmpty() ? "" : author)
                    .setDescribedMs(description.isEmpty() ? 0 : draft.progress.logTime);
        }
        room.setDescription(description);
    }

    /** The pins of messages that are gone make room for it. */
    void pin(LongPredicate isReadable) {
        long message = change.getMessage();
        if (!isReadable.test(message)) {
            throw new ReplicationException(Errors.of(
                    Reason.REASON_TARGET_NOT_FOUND,
                    Checks.text("change.room.message", message, "a message that is not deleted, expired or a change")));
        }
        SortedSet<Long> pins = new TreeSet<>(draft.room.getPinsList());
        if (pins.add(message)) {
            pins.removeIf(each -> !isReadable.test(each));
            if (pins.size() > Limits.PINS_MAX) {
                throw new ReplicationException(
                        RoomRefusals.limit("pins of " + draft.channel, pins.size(), "at most " + Limits.PINS_MAX));
            }
            draft.room.clearPins().addAllPins(pins);
        }
    }

    void unpin() {
        List<Long> others = draft.room.getPinsList().stream()
                .filter(each -> each != change.getMessage())
                .toList();
        draft.room.clearPins().addAllPins(others);
    }

    private void configure() {
        RoomRecord.Builder room = draft.room;
        if (change.hasOpen() || change.hasHideHistory() || RoomChanges.hasWritingRules(change)) {
            draft.requireNotDirect();
        }
        room.setOpen(change.hasOpen() ? change.getOpen() : room.getOpen())
                .setHideHistory(change.hasHideHistory() ? change.getHideHistory() : room.getHideHistory())
                .setSlowModeMs(change.hasSlowModeMs() ? change.getSlowModeMs() : room.getSlowModeMs())
                .setModeratorsOnly(change.hasModeratorsOnly() ? change.getModeratorsOnly() : room.getModeratorsOnly());
    }
}
