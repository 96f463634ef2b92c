package dev.skein.client;

import java.util.List;
import java.util.Optional;

/**
 * A page of participants. A filtered page may be empty and still have a next one.
 *
 * @param position the end of the room when it was read
 */
public record ParticipantPage(List<Participant> participants, Position position, Optional<ParticipantQuery> next) {

    public ParticipantPage {
        participants = List.copyOf(participants);
    }
}
