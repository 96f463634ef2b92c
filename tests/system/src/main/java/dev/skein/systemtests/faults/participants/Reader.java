package dev.skein.systemtests.faults.participants;

import dev.skein.local.check.ParticipationHolds.Origin;

/** A user who follows rooms at one port, whether or not they are a participant. No method waits for a response. */
interface Reader extends AutoCloseable {

    Origin origin();

    /** Subscribes to the room after the last delivery, unless that subscription still runs. */
    void follow(String room);

    @Override
    void close();
}
