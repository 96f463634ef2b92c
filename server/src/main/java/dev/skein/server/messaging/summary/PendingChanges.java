package dev.skein.server.messaging.summary;

import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.OwnChange;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.client.v1.RoomEvent;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.RoomChanges;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The removals, expiries and users' own changes since the last summary. Beyond a limit it stops collecting, and the
 * affected viewers are told to read again. Guarded by the {@link Summariser} until a {@link Round} takes it.
 */
final class PendingChanges {
    static final int REMOVED_MAX = 64;
    static final int OWN_MAX = 16;
    static final int ROOM_EVENTS_MAX = 16;
    static final int EXPIRIES_MAX = 4_096;
    private static final int USERS_MAX = 65_536;

    final List<HistoryGap> removed = new ArrayList<>(0);
    final Map<String, List<OwnChange>> own = new HashMap<>();
    final Set<String> outdatedUsers = new HashSet<>();

    /** When new messages expire, by serial. */
    final Map<Long, Long> expiries = new TreeMap<>();

    final List<RoomEvent> roomEvents = new ArrayList<>(0);
    boolean moreRoomEvents;
    boolean outdated;

    boolean isEmpty() {
        return !outdated && removed.isEmpty() && own.isEmpty() && expiries.isEmpty();
    }

    /** Each trim covers the earlier ones. */
    void add(HistoryGap gap) {
        if (gap.getCause() == GapCause.GAP_CAUSE_RETENTION) {
            removed.removeIf(earlier -> earlier.getLastSerial() <= gap.getLastSerial());
        }
        if (removed.size() < REMOVED_MAX) {
            removed.add(gap);
        } else {
            outdated = true;
        }
    }

    /** A user's own flag concerns nobody else. */
    void roomChanged(String author, long serial, RoomChange change) {
        if (RoomChanges.isPersonal(change.getAction())) {
            return;
        }
        moreRoomEvents = roomEvents.size() == ROOM_EVENTS_MAX;
        if (!moreRoomEvents) {
            roomEvents.add(RoomEvent.newBuilder()
                    .setSerial(serial)
                    .setAuthor(author)
                    .setChange(change)
                    .build());
        }
    }

    void expires(long serial, long atMillis) {
        if (expiries.size() < EXPIRIES_MAX) {
            expiries.put(serial, atMillis);
        } else {
            outdated = true;
        }
    }

    void add(String user, long serial, Change change) {
        if (own.size() >= USERS_MAX) {
            outdated = true;
            return;
        }
        List<OwnChange> changes = own.computeIfAbsent(user, first -> new ArrayList<>(1));
        changes.removeIf(earlier -> replaces(change, earlier.getChange()));
        if (changes.size() < OWN_MAX) {
            changes.add(
                    OwnChange.newBuilder().setSerial(serial).setChange(change).build());
        } else {
            outdatedUsers.add(user);
        }
    }

    private static boolean replaces(Change later, Change earlier) {
        if (ChangeKinds.isOfRoom(later)) {
            return later.getRoom().getAction() == earlier.getRoom().getAction();
        }
        return ChangeKinds.isMarker(later)
                ? ChangeKinds.isMarker(earlier)
                : later.getTarget() == earlier.getTarget()
                        && later.getReaction().equals(earlier.getReaction());
    }
}
