package dev.skein.systemtests.faults.participants;

import dev.skein.local.check.ParticipationHolds.Origin;

/** One connection of a user, which goes on whether or not they are a participant. No method waits for a response. */
interface Device extends AutoCloseable {

    /** Messages of a history page. */
    int PAGE = 3;

    Origin origin();

    /** Subscribes to the room after the last delivery, and watches the user's list, unless both still run. */
    void follow(String room);

    void write(String room);

    void type(String room);

    void react(String room);

    void read(String room, boolean local);

    @Override
    void close();
}
