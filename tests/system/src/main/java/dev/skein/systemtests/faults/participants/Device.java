package dev.skein.systemtests.faults.participants;

/** One connection of a user, which also writes and reads history. No method waits for a response. */
interface Device extends Reader {

    /** Messages of a history page. */
    int PAGE = 3;

    /** Subscribes to the room after the last delivery, and watches the user's list, unless both still run. */
    @Override
    void follow(String room);

    void write(String room);

    void type(String room);

    void react(String room);

    void read(String room, boolean local);

    /** Replies with a mention, and reads that thread, the page around its parent and the pins. */
    default void converse(String room) {}
}
