package dev.skein.client;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import java.util.List;

/**
 * Whom a message mentions.
 *
 * @param users at most 50
 * @param everybody every participant. A user must moderate the room
 */
public record Mentions(List<String> users, boolean everybody) {

    /** Nobody. */
    public static final Mentions NONE = new Mentions(List.of(), false);

    /** Every participant. */
    public static final Mentions EVERYBODY = new Mentions(List.of(), true);

    public Mentions {
        users = List.copyOf(users);
        users.forEach(user -> Args.wellFormed("mentions", user));
        Checks.check(
                users.size() <= Limits.MENTIONS_MAX,
                "mentions",
                users.size(),
                "at most " + Limits.MENTIONS_MAX + " users");
    }

    /** These users. */
    public static Mentions of(String... users) {
        return new Mentions(List.of(users), false);
    }
}
