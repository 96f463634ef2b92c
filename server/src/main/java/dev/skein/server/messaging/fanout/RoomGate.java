package dev.skein.server.messaging.fanout;

import dev.skein.replication.TailMessage;
import dev.skein.server.messaging.source.Admission;
import dev.skein.server.messaging.source.Admissions;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.ShardMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Decides what one subscription of a participant may send; see {@link RoomPasses}. Used on the subscription's loop. */
record RoomGate(Admissions admissions, ShardMap.Located room, Requester client, RoomPasses.Pass pass) {

    /** Renews the pass, at or after a serial. Fails if the user is no participant. */
    CompletableFuture<Admission> admit(long includes) {
        return admissions
                .admit(room.shard(), room.name().full(), client, Math.max(includes, pass.request()))
                .thenApply(admission -> {
                    pass.admitted(admission);
                    return admission;
                });
    }

    /** The leading messages that may be sent. An ephemeral one lies after the serial that it has. */
    List<TailMessage> allowed(List<TailMessage> messages) {
        long through = pass.through();
        long endsAt = pass.endsAt();
        int count = 0;
        for (TailMessage each : messages) {
            if (each.serial() > through || (each.ephemeral() && each.serial() >= endsAt)) {
                break;
            }
            count++;
        }
        return messages.subList(0, count);
    }
}
