package dev.skein.cli.output;

import dev.skein.client.RoomChange;
import dev.skein.client.RoomRole;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Printable;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** A room change as text and as JSON. */
public final class RoomChangeFormat {
    private RoomChangeFormat() {}

    /** Escaped text such as {@code add bob role=moderator}. */
    public static String text(RoomChange change) {
        StringJoiner text = new StringJoiner(" ").add(action(change));
        if (!change.user().isEmpty()) {
            text.add(change.user());
        }
        Optional.ofNullable(word(change.role())).ifPresent(role -> text.add("role=" + role));
        mute(change).ifPresent(mute -> text.add(mute.isZero() ? "off" : "for=" + Durations.format(mute)));
        change.open().ifPresent(open -> text.add("open=" + open));
        change.hideHistory().ifPresent(hide -> text.add("hide-history=" + hide));
        change.description().ifPresent(description -> text.add("description=" + description));
        return Printable.escape(text.toString());
    }

    /** A field that the change does not set is null. */
    public static Map<String, Object> json(RoomChange change) {
        return Json.of(
                "action", action(change),
                "user", change.user().isEmpty() ? null : change.user(),
                "role", word(change.role()),
                "muteMs", mute(change).map(Duration::toMillis).orElse(null),
                "open", change.open().orElse(null),
                "hideHistory", change.hideHistory().orElse(null),
                "description", change.description().orElse(null));
    }

    /** Null for no role. */
    public static @Nullable String word(RoomRole role) {
        return role == RoomRole.NONE ? null : role.name().toLowerCase(Locale.ROOT);
    }

    private static String action(RoomChange change) {
        return change.action().name().toLowerCase(Locale.ROOT);
    }

    private static Optional<Duration> mute(RoomChange change) {
        return change.action() == RoomChange.Action.MUTE ? Optional.of(change.mute()) : Optional.empty();
    }
}
