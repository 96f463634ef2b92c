package dev.skein.cli.output;

import com.google.common.base.CaseFormat;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomRole;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Printable;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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
        rarer(change)
                .forEach((name, value) ->
                        text.add(CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_HYPHEN, name) + "=" + value));
        return Printable.escape(text.toString());
    }

    /** A field that the change does not set is null, or left out. */
    public static Map<String, Object> json(RoomChange change) {
        Map<String, Object> json = Json.of(
                "action", action(change),
                "user", change.user().isEmpty() ? null : change.user(),
                "role", word(change.role()),
                "muteMs", mute(change).map(Duration::toMillis).orElse(null),
                "open", change.open().orElse(null),
                "hideHistory", change.hideHistory().orElse(null),
                "description", change.description().orElse(null));
        json.putAll(rarer(change));
        return json;
    }

    /** Null for no role. */
    public static @Nullable String word(RoomRole role) {
        return role == RoomRole.NONE ? null : role.name().toLowerCase(Locale.ROOT);
    }

    /** Those that are set. */
    private static Map<String, Object> rarer(RoomChange change) {
        Map<String, Object> fields = Json.of(
                "slowModeMs",
                        change.settings().slowMode().map(Duration::toMillis).orElse(null),
                "moderatorsOnly", change.settings().moderatorsOnly().orElse(null),
                "message", change.message() == 0 ? null : change.message(),
                "stayOut", change.own().stayOut() ? true : null,
                "favorite", change.own().favorite().orElse(null),
                "silenced", change.own().silenced().orElse(null));
        fields.values().removeIf(Objects::isNull);
        return fields;
    }

    private static String action(RoomChange change) {
        return change.action().name().toLowerCase(Locale.ROOT);
    }

    private static Optional<Duration> mute(RoomChange change) {
        return change.action() == RoomChange.Action.MUTE ? Optional.of(change.mute()) : Optional.empty();
    }
}
