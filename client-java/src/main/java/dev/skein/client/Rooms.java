package dev.skein.client;

import java.util.concurrent.CompletableFuture;

/**
 * The rooms of namespaces with participants. With a user's token, every call is that user's. A service may do
 * everything, or act as a user with {@link #forUser}. Thread-safe. Failures are {@code SkeinException}s.
 */
public interface Rooms {

    /**
     * The same calls as a user: they are the author of changes, and each call needs their role in the room. The
     * description of a room that is closed to them has only its channel.
     */
    Rooms forUser(String user);

    /**
     * Publishes a change exactly once, in order with this client's messages to the room. If the room is in that state
     * already, the receipt is a duplicate.
     */
    CompletableFuture<Receipt> change(String channel, RoomChange change);

    /** Opens the user's conversation with another, and returns its channel. Both always get the same one. */
    CompletableFuture<String> openDirect(String namespace, String otherUser);

    /** A room, if it is open or the caller is a participant or a service. */
    CompletableFuture<Room> describe(String channel);

    /** A page of a room's participants, by name. */
    CompletableFuture<ParticipantPage> participants(ParticipantQuery query);

    /** A page of the users who have added a reaction. It works in any namespace with changes. */
    CompletableFuture<ReactionPage> reactions(ReactionQuery query);

    /** A page of the user's rooms, by latest activity. */
    CompletableFuture<RoomPage> list(RoomQuery query);

    /** A page of a namespace's open rooms, or for a service of all its rooms. */
    CompletableFuture<DirectoryPage> directory(DirectoryQuery query);

    /** What the user has not read in all their rooms, for a badge. */
    CompletableFuture<Totals> totals(String namespace);

    /** Moves the user's read marker to the end of each room that has something unread. Returns how many those were. */
    CompletableFuture<Integer> markAllRead(String namespace);

    /** Keeps another user from writing to this one directly, and from adding them to rooms. Both keep their history. */
    CompletableFuture<Receipt> block(String namespace, String otherUser);

    /** Lifts a block. */
    CompletableFuture<Receipt> unblock(String namespace, String otherUser);

    /**
     * Follows the user's rooms. The listener gets the first page, and then each change of any of them. After a lost
     * connection it gets the first page again.
     *
     * @param limit rooms of the first page, 1 to 100
     */
    RoomListWatch watch(String namespace, int limit, RoomListListener listener);
}
