package dev.skein.systemtests.model.reference;

import com.google.common.collect.Sets;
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
    public record Settings(
            boolean open, boolean hideHistory, boolean direct, String description, boolean moderatorsOnly) {

        static final Settings PRIVATE = new Settings(false, false, false, "", false);
        static final Settings DIRECT = new Settings(false, false, true, "", false);

        Settings with(RoomChange change) {
            return new Settings(
                    change.open().orElse(open),
                    change.hideHistory().orElse(hideHistory),
                    direct,
                    change.description().orElse(description),
                    change.settings().moderatorsOnly().orElse(moderatorsOnly));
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
    /** Those whom no other user may add. */
    private final Set<String> stayOut = new HashSet<>();

    private final Map<String, Integer> mutedInHour = new HashMap<>();
    private final Set<String> markedUnread = new HashSet<>();
    private final Set<String> favorite = new HashSet<>();
    private final Set<String> silenced = new HashSet<>();

    /** Those whom the next message brings back to a direct conversation. */
    private final Set<String> away = new HashSet<>();

    final Set<Long> pins = new TreeSet<>();

    /** Of the last deletion of the room; 0 if there was none. */
    long deletedSerial;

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

    boolean staysOut(String user) {
        return stayOut.contains(user);
    }

    boolean isFavorite(String user) {
        return favorite.contains(user);
    }

    boolean isSilenced(String user) {
        return silenced.contains(user);
    }

    /** The users of a direct conversation, whether or not they have a seat. */
    Set<String> known() {
        return Sets.union(seats.keySet(), Sets.union(away, banned));
    }

    /** Whether a user may read a serial. */
    public boolean shows(String user, long serial) {
        Seat seat = seats.get(user);
        return seat != null && serial > deletedSerial && (!seat.hidden || serial >= seat.joinedSerial);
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
        if (item.change().isEmpty() && isDirect()) {
            List.copyOf(known()).forEach(user -> admit(user, RoomRole.MEMBER, serial));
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
        copy.favorite.addAll(favorite);
        copy.silenced.addAll(silenced);
        copy.away.addAll(away);
        pins.stream().filter(pin -> pin <= lastSerial).forEach(copy.pins::add);
        copy.deletedSerial = Math.min(deletedSerial, lastSerial);
        return copy;
    }

    void forgetJoinsAfter(long serial) {
        Map.copyOf(seats).forEach((user, seat) -> {
            if (seat.joinedSerial > serial) {
                expel(user);
                mutedInHour.remove(user);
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
                settings = settings().orElse(Settings.DIRECT);
                admit(author, RoomRole.MEMBER, serial);
                if (!banned.contains(author)) {
                    admit(user, RoomRole.MEMBER, serial);
                }
            }
            case UPDATE -> settings = settings().orElseThrow().with(change);
            case ADD, JOIN -> admit(user, change.role() == RoomRole.NONE ? RoomRole.MEMBER : change.role(), serial);
            case SET_ROLE -> setRole(user, change.role());
            case HAND_OVER -> {
                setRole(user, RoomRole.OWNER);
                setRole(author, RoomRole.MODERATOR);
            }
            case PREFER -> {
                change.own().favorite().ifPresent(value -> set(favorite, user, value));
                change.own().silenced().ifPresent(value -> set(silenced, user, value));
            }
            case PIN -> pins.add(change.message());
            case UNPIN -> pins.remove(change.message());
            case DELETE -> {
                settings = null;
                deletedSerial = serial;
                pins.clear();
                Stream.of(seats.keySet(), banned, stayOut, mutedInHour.keySet(), markedUnread, favorite, silenced, away)
                        .forEach(Set::clear);
            }
            case MUTE -> mutedInHour.compute(user, (same, old) -> change.mute().isZero() ? null : hour);
            case MARK_UNREAD -> markedUnread.add(user);
            case UNBAN -> {
                if (banned.remove(user) && isDirect() && !seats.containsKey(user)) {
                    away.add(user);
                }
            }
            case LEAVE -> leave(user, change.own().stayOut());
            case REMOVE -> expel(user);
            case BAN -> ban(author, user);
            case FORGET -> {
                expel(user);
                Stream.of(banned, stayOut, away, mutedInHour.keySet()).forEach(users -> users.remove(user));
                if (describedBy.equals(user)) {
                    settings = settings().orElseThrow().with(RoomChange.update().withDescription(""));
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

    private boolean isDirect() {
        return settings().filter(Settings::direct).isPresent();
    }

    private void setRole(String user, RoomRole role) {
        seats.computeIfPresent(user, (same, seat) -> new Seat(role, seat.joinedSerial, seat.hidden));
    }

    /** A room closes when its last participant was an owner. */
    private void leave(String user, boolean forGood) {
        if (role(user) == RoomRole.OWNER && seats.size() == 1) {
            settings = settings().orElseThrow().with(RoomChange.update().withOpen(false));
        }
        expel(user);
        set(stayOut, user, forGood);
        set(away, user, isDirect());
    }

    /** Only the ban of a direct conversation needs no room. There it is a block, and the user keeps their seat. */
    private void ban(String author, String user) {
        settings = settings().orElse(Settings.DIRECT);
        if (isDirect()) {
            set(away, author, !seats.containsKey(author));
        } else {
            expel(user);
        }
        banned.add(user);
    }

    private static void set(Set<String> users, String user, boolean value) {
        if (value) {
            users.add(user);
        } else {
            users.remove(user);
        }
    }

    private void admit(String user, RoomRole role, long serial) {
        if (!user.isEmpty()) {
            stayOut.remove(user);
            away.remove(user);
            seats.putIfAbsent(user, new Seat(role, serial, settings().orElseThrow().hideHistory));
        }
    }

    private void expel(String user) {
        Stream.of(seats.keySet(), markedUnread, favorite, silenced).forEach(users -> users.remove(user));
    }

    private List<Object> state() {
        return List.of(settings(), seats, banned, stayOut, mutedInHour, markedUnread, favorite, silenced, away, pins);
    }
}
