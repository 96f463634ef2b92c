package dev.skein.client;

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
 * @param directWith the other user of a direct conversation, unless they have left
 * @param position the end of the room when it was read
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
        Position position) {}
