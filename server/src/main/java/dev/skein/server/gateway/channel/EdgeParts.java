package dev.skein.server.gateway.channel;

import com.google.common.collect.Maps;
import dev.skein.core.TimeSource;
import dev.skein.server.access.AccessControl;
import dev.skein.server.access.Caller;
import dev.skein.server.audit.Audit;
import dev.skein.server.gateway.hook.Hooks;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.deletion.ChannelDeleter;
import dev.skein.server.messaging.fanout.Fanout;
import dev.skein.server.messaging.presence.PresenceDesk;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.server.messaging.room.RoomLists;
import dev.skein.server.messaging.room.RoomReads;
import dev.skein.server.messaging.source.FoldedReads;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.locate.Neighbours;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import dev.skein.server.runtime.loop.TimeSlices;
import dev.skein.server.runtime.loop.Turns;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * What every session of the edge needs. Thread-safe.
 *
 * @param node this node's name, by which others find a session's connection
 * @param peers the way to other nodes
 * @param neighbours knows the gateway-only nodes
 * @param access who may come in; empty: everybody
 * @param hooks the backend's endpoints that are asked about clients
 * @param publishing to publish
 * @param fanout to subscribe and to read
 * @param folded to read folded history and unread counts
 * @param rooms to read rooms and their participants
 * @param roomLists to keep lists of rooms current
 * @param readTurns bounds the reads that run for a user, by share
 * @param slices share the time of each event loop among users
 * @param deleter to purge channels
 * @param audit records purges
 * @param presence who of its clients is in which channels
 * @param shards which there are
 * @param loops the event loops of the connections
 * @param time the clocks
 * @param random spreads pings
 */
public record EdgeParts(
        String node,
        String region,
        int subscriptionsMax,
        PeerCalls peers,
        Neighbours neighbours,
        Optional<AccessControl> access,
        Hooks hooks,
        Publisher.Parts publishing,
        Fanout fanout,
        FoldedReads folded,
        RoomReads rooms,
        RoomLists roomLists,
        Turns<Long> readTurns,
        Map<Loop, TimeSlices> slices,
        ChannelDeleter deleter,
        Audit audit,
        PresenceDesk presence,
        ShardMap shards,
        Loops loops,
        TimeSource time,
        RandomGenerator random) {

    /** What the gateway says its version is. */
    public static final String VERSION = "skein";

    public EdgeParts(
            MessagingServices messaging,
            Optional<AccessControl> access,
            Audit audit,
            Hooks hooks,
            int subscriptionsMax) {
        this(
                messaging.parts().self().node().value(),
                messaging.parts().self().region(),
                subscriptionsMax,
                messaging.calls(),
                messaging.parts().neighbours(),
                access,
                hooks,
                messaging.publishing().ofGateway(),
                messaging.fanout(),
                messaging.folded(),
                messaging.rooms(),
                messaging.roomLists(),
                new Turns<>(EdgeLimits.READS_IN_FLIGHT_MAX),
                Maps.toMap(
                        messaging.loops().all(),
                        loop -> new TimeSlices(loop, messaging.parts().time(), Caller.SERVICE_SHARE)),
                messaging.deleter(),
                audit,
                messaging.presence(),
                messaging.shards(),
                messaging.loops(),
                messaging.parts().time(),
                messaging.parts().random());
    }

    /** On the loop: runs work in its user's time slice. */
    public void runInSlice(Loop loop, long share, Runnable work) {
        Objects.requireNonNull(slices.get(loop)).run(share, work);
    }

    /** Those of the loop that runs the caller. */
    public TimeSlices slicesHere() {
        return Objects.requireNonNull(slices.get(loops.here(0)));
    }
}
