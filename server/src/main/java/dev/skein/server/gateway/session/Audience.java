package dev.skein.server.gateway.session;

import dev.skein.core.ChannelName;
import dev.skein.proto.node.v1.EdgeChannel;
import dev.skein.server.access.token.PrivateChannels;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Who is connected to this node's edge and what is followed, for those who ask from outside. Thread-safe. */
final class Audience<S> {

    private final Map<String, Set<S>> users = new ConcurrentHashMap<>();

    /** Subscribers by channel name, as the clients wrote it. */
    private final Map<String, Integer> channels = new ConcurrentHashMap<>();

    void arrived(String user, S session) {
        users.compute(user, (name, present) -> {
            Set<S> sessions = present == null ? ConcurrentHashMap.newKeySet() : present;
            sessions.add(session);
            return sessions;
        });
    }

    void left(String user, S session) {
        users.computeIfPresent(user, (name, sessions) -> {
            sessions.remove(session);
            return sessions.isEmpty() ? null : sessions;
        });
    }

    void follows(String channel) {
        channels.merge(channel, 1, Integer::sum);
    }

    void followsNoLonger(String channel) {
        channels.computeIfPresent(channel, (name, count) -> count == 1 ? null : count - 1);
    }

    /** A user's sessions. */
    Set<S> of(String user) {
        return users.getOrDefault(user, Set.of());
    }

    /** Sessions that are let in. */
    int sessions() {
        return users.values().stream().mapToInt(Set::size).sum();
    }

    int users() {
        return users.size();
    }

    int channelCount() {
        return channels.size();
    }

    /**
     * Channels that fit a pattern, named as their subscribers wrote them. A pattern that starts with the default
     * namespace gets full names instead, so a name may occur twice.
     */
    Stream<EdgeChannel> channels(String pattern) {
        boolean fullNames = pattern.startsWith(ChannelName.DEFAULT_NAMESPACE + ":");
        return channels.entrySet().stream()
                .map(each -> EdgeChannel.newBuilder()
                        .setName(fullNames ? fullName(each.getKey()) : each.getKey())
                        .setSessions(each.getValue())
                        .build())
                .filter(channel -> Wildcards.fit(pattern, channel.getName()));
    }

    private static String fullName(String written) {
        return ChannelName.parse(PrivateChannels.normalize(written)).full();
    }
}
