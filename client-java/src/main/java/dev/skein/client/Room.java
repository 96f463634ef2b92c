package dev.skein.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A room as one user sees it.
 *
 * @param open any user may join
 * @param hideHistory users who join see only what follows
 * @param direct a conversation of two users
 * @param description JSON
 * @param participants how many there are
 * @param own the user, if they are a participant
 * @param directWith the other user of a direct conversation, unless they were erased
 * @param position the end of the room when it was read; in a directory, none
 * @param slowMode the least time between two messages of a member, apart from the namespace's
 * @param moderatorsOnly members may only read and react
 * @param version changes whenever a setting or the description does
 * @param pins the serials of the pinned messages, ascending. Only {@link Rooms#describe} has them
 * @param blocked the other user of a direct conversation has blocked this one
 * @param blocking this user has blocked the other
 * @param directUsers for a service that names no user: both users of a direct conversation, unless one was erased
 */
public record Room(
        String channel,
        boolean open,
        boolean hideHistory,
        boolean direct,
        Optional<String> description,
        int participants,
        Optional<Participant> own,
        Optional<String> directWith,
        Position position,
        Duration slowMode,
        boolean moderatorsOnly,
        long version,
        List<Long> pins,
        boolean blocked,
        boolean blocking,
        List<String> directUsers) {

    public Room {
        pins = List.copyOf(pins);
        directUsers = List.copyOf(directUsers);
    }
}
