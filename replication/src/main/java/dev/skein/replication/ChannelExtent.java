package dev.skein.replication;

import dev.skein.proto.client.v1.Position;
import java.util.List;
import java.util.OptionalLong;

/**
 * What a channel holds.
 *
 * @param epoch identity of its history
 * @param firstSerial first serial that is retained and not deleted; {@code lastSerial + 1} when there is none. A read
 *     tells why earlier ones are gone
 * @param lastSerial last serial, 0 before the first message
 * @param ancestors the epochs before restores and forced recoveries, newest first, each with the last serial that it
 *     has in common with this one
 */
public record ChannelExtent(long epoch, long firstSerial, long lastSerial, List<Position> ancestors) {

    public ChannelExtent {
        ancestors = List.copyOf(ancestors);
    }

    /** The extent in an epoch without ancestors. */
    public ChannelExtent(long epoch, long firstSerial, long lastSerial) {
        this(epoch, firstSerial, lastSerial, List.of());
    }

    /** The last serial that an earlier epoch has in common with this one; empty if it is not an ancestor. */
    public OptionalLong sharedWith(long ancestor) {
        return ancestors.stream()
                .filter(position -> position.getEpoch() == ancestor)
                .mapToLong(Position::getSerial)
                .findFirst();
    }
}
