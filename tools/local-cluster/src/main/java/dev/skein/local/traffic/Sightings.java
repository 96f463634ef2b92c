package dev.skein.local.traffic;

import dev.skein.client.Gap;
import dev.skein.client.GapCause;
import dev.skein.client.Message;
import dev.skein.client.Payload;
import dev.skein.local.history.History;
import dev.skein.local.history.Identity;
import dev.skein.local.history.Mark;
import dev.skein.local.history.Sighting;

/** From what a client sees to what is written down. */
public final class Sightings {

    private Sightings() {}

    /** A gap, or an expiry if that is its cause and the channel has times to live. */
    public static Mark of(int source, int channel, Gap gap, History history, long nanos) {
        boolean expired = gap.cause() == GapCause.EXPIRED && history.isExpiring(channel);
        Mark.Kind kind = expired ? Mark.Kind.EXPIRED : Mark.Kind.GAP;
        return new Mark(kind, source, channel, gap.firstSerial(), gap.lastSerial(), nanos);
    }

    public static Sighting of(int source, int channel, Message message, Homes homes, long nanos) {
        return new Sighting(
                source,
                channel,
                message.position().epoch(),
                message.serial(),
                Identity.idIn(message.payload()),
                Identity.crc(message.payload().asReadOnlyBuffer()),
                Identity.producer(
                        message.producer().orElse(Payload.empty()),
                        message.producerSequence(),
                        homes.shardKey(message.channel())),
                message.time().toEpochMilli(),
                nanos);
    }
}
