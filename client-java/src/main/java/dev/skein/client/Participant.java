package dev.skein.client;

import java.time.Instant;
import java.util.Optional;

/**
 * A user in a room. A {@link dev.skein.client.Member}, in contrast, is a connection that is present.
 *
 * @param role {@code NONE} for a banned user
 * @param joinedSerial at which they became a participant
 * @param mutedUntil while they are muted
 * @param read their read marker; 0: none
 * @param firstSerial the first that they may read: 1, unless the room hid its history when they joined
 */
public record Participant(
        String user, RoomRole role, long joinedSerial, Optional<Instant> mutedUntil, long read, long firstSerial) {}
