package dev.skein.server.gateway.channel;

import dev.skein.core.TimeSource;
import dev.skein.server.access.AccessControl;
import dev.skein.server.gateway.EdgeDoor;
import dev.skein.server.gateway.feed.Feed;
import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.MemberPushes;
import dev.skein.server.gateway.protocol.Pushes;
import dev.skein.server.gateway.session.Audience;
import dev.skein.server.gateway.session.EdgeSession;
import dev.skein.server.locate.PeerChannels;
import dev.skein.server.locate.ShardMap;
import dev.skein.server.loop.Loops;
import dev.skein.server.messaging.fanout.Fanout;
import dev.skein.server.messaging.presence.PresenceDesk;
import dev.skein.server.messaging.publish.Publisher;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * What every session of the edge needs. Thread-safe.
 *
 * @param node this node's name, by which others find a session's connection
 * @param door the way from other nodes to its sessions
 * @param peers the way to other nodes
 * @param access who may come in; empty: everybody
 * @param publishing to publish
 * @param fanout to subscribe and to read
 * @param presence who of its clients is in which channels
 * @param shards which there are
 * @param loops the event loops of the connections
 * @param time the clocks
 * @param random spreads pings
 * @param sessionsMax sessions of the node
 * @param open what lives now
 * @param emulated those whose commands come by other connections, by their secrets
 * @param pushes messages as each codec writes them
 * @param audience who is connected, and what is followed
 */
public record EdgeParts(
        String node,
        EdgeDoor door,
        PeerChannels peers,
        Optional<AccessControl> access,
        Publisher.Parts publishing,
        Fanout fanout,
        PresenceDesk presence,
        ShardMap shards,
        Loops loops,
        TimeSource time,
        RandomGenerator random,
        int sessionsMax,
        Set<Live> open,
        Map<String, EdgeSession> emulated,
        Map<Codec, Pushes> pushes,
        Audience audience) {

    /** What the gateway says its version is. */
    public static final String VERSION = "skein";

    /** The parts of a gateway without sessions. */
    public EdgeParts(
            String node,
            EdgeDoor door,
            PeerChannels peers,
            Optional<AccessControl> access,
            Publisher.Parts publishing,
            Fanout fanout,
            PresenceDesk presence,
            ShardMap shards,
            Loops loops,
            TimeSource time,
            RandomGenerator random,
            int sessionsMax) {
        this(
                node,
                door,
                peers,
                access,
                publishing,
                fanout,
                presence,
                shards,
                loops,
                time,
                random,
                sessionsMax,
                ConcurrentHashMap.newKeySet(),
                new ConcurrentHashMap<>(),
                Map.of(
                        Codecs.JSON,
                        new Pushes(Codecs.JSON),
                        Codecs.PROTOBUF,
                        new Pushes(Codecs.PROTOBUF),
                        Codecs.PUSHES,
                        new Pushes(Codecs.PUSHES)),
                new Audience());
    }

    private static final Map<Codec, MemberPushes> MEMBERS = Map.of(
            Codecs.JSON,
            new MemberPushes(Codecs.JSON),
            Codecs.PROTOBUF,
            new MemberPushes(Codecs.PROTOBUF),
            Codecs.PUSHES,
            new MemberPushes(Codecs.PUSHES));

    /** Who comes and goes, as a codec writes it. */
    public MemberPushes memberPushes(Codec codec) {
        return Objects.requireNonNull(MEMBERS.get(codec));
    }

    public Pushes pushes(Codec codec) {
        return pushes.get(codec);
    }

    public void began(EdgeSession session) {
        open.add(session);
        if (session.isEmulated()) {
            emulated.put(session.secret(), session);
        }
    }

    public void began(Feed feed) {
        open.add(feed);
    }

    public void ended(Live live) {
        open.remove(live);
        emulated.remove(live.secret());
    }
}
