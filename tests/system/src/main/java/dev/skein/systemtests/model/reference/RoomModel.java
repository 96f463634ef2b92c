package dev.skein.systemtests.model.reference;

import dev.skein.client.Change;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomRole;
import dev.skein.wire.RoomChanges;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A channel's room: its settings, and who takes part, is banned or is muted. No removal of messages changes it. */
public final class RoomModel {

    public static final List<String> USERS = List.of("ann", "bob", "cy");

    /** The conversation of the first two users. */
    public static final String DIRECT = RoomChanges.directName("ann", "bob");

    /** What a description of the room shows to everybody. */
    public record Settings(boolean open, boolean hideHistory, boolean direct, String description) {

        static final Settings PRIVATE = new Settings(false, false, false, "");

        Settings withoutDescription() {
            return new Settings(open, hideHistory, direct, "");
        }

        Settings with(RoomChange change) {
            return new Settings(
                    change.open().orElse(open),
                    change.hideHistory().orElse(hideHistory),
                    direct,
                    change.description().orElse(description));
        }
    }

    /** @param hidden whether the room hid its history when the user joined */
    public record Seat(RoomRole role, long joinedSerial, boolean hidden) {}

    private int hour;
    private @Nullable Settings settings;

    /** The user whose erasure removes the description. */
    private String describedBy = "";

    private final NavigableMap<String, Seat> seats = new TreeMap<>();
    private final Set<String> banned = new TreeSet<>();
    /** Those whose ban from a direct conversation was lifted, and who have not opened it since. */
    private final Set<String> stayOut = new HashSet<>();

    private final Map<String, Integer> mutedInHour = new HashMap<>();
    private final Set<String> markedUnread = new HashSet<>();

    /** Empty until the room is created. */
    public Optional<Settings> settings() {
        return Optional.ofNullable(settings);
    }

    public Map<String, Seat> seats() {
        return Collections.unmodifiableMap(seats);
    }

    public List<String> banned() {
        return List.copyOf(banned);
    }

    public RoomRole role(String user) {
        Seat seat = seats.get(user);
        return seat == null ? RoomRole.NONE : seat.role;
    }

    public boolean isMuted(String user) {
        return mutedInHour.containsKey(user);
    }

    public boolean isMarkedUnread(String user) {
        return markedUnread.contains(user);
    }

    /** Whether a user may read a serial. */
    public boolean shows(String user, long serial) {
        Seat seat = seats.get(user);
        return seat != null && (!seat.hidden || serial >= seat.joinedSerial);
    }

    /** Whether an allowed change is stored. A mute always is, because it moves the end. */
    public boolean isChangedBy(String author, RoomChange change) {
        RoomModel after = copy(Long.MAX_VALUE);
        after.apply(0, author, change);
        return !change.mute().isZero() || !after.state().equals(state());
    }

    void append(long serial, Item item) {
        if (item.is(Change.Kind.READ)) {
            markedUnread.remove(item.user());
        }
        item.roomChange().ifPresent(change -> apply(serial, item.user(), change));
    }

    /** Every mute ends before the next hour. */
    void enforce(int now) {
        hour = now;
        mutedInHour.values().removeIf(muted -> muted < now);
    }

    /** For a channel that ends at this serial. Whoever joined later joins at the next one. */
    RoomModel copy(long lastSerial) {
        RoomModel copy = new RoomModel();
        copy.settings = settings;
        copy.describedBy = describedBy;
        seats.forEach((user, seat) -> copy.seats.put(
                user, new Seat(seat.role, Math.min(seat.joinedSerial - 1, lastSerial) + 1, seat.hidden)));
        copy.banned.addAll(banned);
        copy.stayOut.addAll(stayOut);
        copy.mutedInHour.putAll(mutedInHour);
        copy.markedUnread.addAll(markedUnread);
        return copy;
    }

    void forgetJoinsAfter(long serial) {
        Map.copyOf(seats).forEach((user, seat) -> {
            if (seat.joinedSerial > serial) {
                seats.remove(user);
                mutedInHour.remove(user);
                markedUnread.remove(user);
            }
        });
    }

    private void apply(long serial, String author, RoomChange change) {
        String user = change.user().isEmpty() ? author : change.user();
        String description = description();
        switch (change.action()) {
            case CREATE -> {
                settings = Settings.PRIVATE.with(change);
                admit(author, RoomRole.OWNER, serial);
            }
            case OPEN_DIRECT -> {
                settings = settings().orElse(new Settings(false, false, true, ""));
                Stream.of(author, user)
                        .filter(each -> each.equals(author) || !stayOut.contains(each))
                        .forEach(each -> admit(each, RoomRole.MEMBER, serial));
            }
            case UPDATE -> settings = settings().orElseThrow().with(change);
            case ADD, JOIN -> admit(user, change.role() == RoomRole.NONE ? RoomRole.MEMBER : change.role(), serial);
            case SET_ROLE ->
                seats.computeIfPresent(user, (same, seat) -> new Seat(change.role(), seat.joinedSerial, seat.hidden));
            case MUTE -> mutedInHour.compute(user, (same, old) -> change.mute().isZero() ? null : hour);
            case MARK_UNREAD -> markedUnread.add(user);
            case UNBAN -> {
                if (banned.remove(user) && settings().orElseThrow().direct) {
                    stayOut.add(user);
                }
            }
            case LEAVE, REMOVE -> expel(user);
            case BAN -> {
                expel(user);
                banned.add(user);
            }
            case FORGET -> {
                expel(user);
                banned.remove(user);
                mutedInHour.remove(user);
                if (describedBy.equals(user)) {
                    settings = settings().orElseThrow().withoutDescription();
                }
            }
            case UNKNOWN -> throw new IllegalArgumentException(change.toString());
        }
        if (!description().equals(description)) {
            describedBy = description().isEmpty() ? "" : author;
        }
    }

    private String description() {
        return settings().map(Settings::description).orElse("");
    }

    private void admit(String user, RoomRole role, long serial) {
        if (!user.isEmpty() && !banned.contains(user)) {
            stayOut.remove(user);
            seats.putIfAbsent(user, new Seat(role, serial, settings().orElseThrow().hideHistory));
        }
    }

    private void expel(String user) {
        seats.remove(user);
        stayOut.remove(user);
        markedUnread.remove(user);
    }

    private List<Object> state() {
        return List.of(settings(), seats, banned, stayOut, mutedInHour, markedUnread);
    }
}
