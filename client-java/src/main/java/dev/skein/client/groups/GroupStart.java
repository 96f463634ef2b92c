package dev.skein.client.groups;

import dev.skein.core.Checks;
import java.time.Instant;
import java.util.Optional;

/**
 * The first message that a group delivers.
 *
 * @param time the first message whose time is not before this; empty: the next message to be published
 */
public record GroupStart(Optional<Instant> time) {
    public GroupStart {
        time.ifPresent(at -> Checks.check(!at.isBefore(Instant.EPOCH), "from", at, "1970 or later"));
    }

    /** The oldest retained message. */
    public static GroupStart earliest() {
        return at(Instant.EPOCH);
    }

    /** The next message to be published. */
    public static GroupStart latest() {
        return new GroupStart(Optional.empty());
    }

    /** The first message whose time is not before this, which must not be in the future. */
    public static GroupStart at(Instant time) {
        return new GroupStart(Optional.of(time));
    }

    /** {@code earliest}, {@code latest} or the time. */
    @Override
    public String toString() {
        return time.map(at -> at.equals(Instant.EPOCH) ? "earliest" : at.toString())
                .orElse("latest");
    }
}
