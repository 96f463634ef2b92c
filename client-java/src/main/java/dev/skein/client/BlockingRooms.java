package dev.skein.client;

import static dev.skein.client.BlockingClient.await;

/** The calls of {@link Rooms}, each waiting for its result as those of {@link BlockingClient} do. Thread-safe. */
public final class BlockingRooms {

    private final Rooms rooms;

    BlockingRooms(Rooms rooms) {
        this.rooms = rooms;
    }

    /** See {@link Rooms#forUser}. */
    public BlockingRooms forUser(String user) {
        return new BlockingRooms(rooms.forUser(user));
    }

    /** See {@link Rooms#change}. */
    public Receipt change(String channel, RoomChange change) {
        return await(rooms.change(channel, change));
    }

    /** See {@link Rooms#openDirect}. */
    public String openDirect(String namespace, String otherUser) {
        return await(rooms.openDirect(namespace, otherUser));
    }

    /** See {@link Rooms#block}. */
    public Receipt block(String namespace, String otherUser) {
        return await(rooms.block(namespace, otherUser));
    }

    /** See {@link Rooms#unblock}. */
    public Receipt unblock(String namespace, String otherUser) {
        return await(rooms.unblock(namespace, otherUser));
    }

    /** See {@link Rooms#describe}. */
    public Room describe(String channel) {
        return await(rooms.describe(channel));
    }

    /** See {@link Rooms#participants}. */
    public ParticipantPage participants(ParticipantQuery query) {
        return await(rooms.participants(query));
    }

    /** See {@link Rooms#reactions}. */
    public ReactionPage reactions(ReactionQuery query) {
        return await(rooms.reactions(query));
    }

    /** See {@link Rooms#list}. */
    public RoomPage list(RoomQuery query) {
        return await(rooms.list(query));
    }

    /** See {@link Rooms#directory}. */
    public DirectoryPage directory(DirectoryQuery query) {
        return await(rooms.directory(query));
    }

    /** See {@link Rooms#totals}. */
    public Totals totals(String namespace) {
        return await(rooms.totals(namespace));
    }

    /** See {@link Rooms#markAllRead}. */
    public int markAllRead(String namespace) {
        return await(rooms.markAllRead(namespace));
    }
}
