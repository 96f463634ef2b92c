package dev.skein.server.messaging.room;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import dev.skein.core.ByteBudget;
import dev.skein.core.Checks;
import dev.skein.proto.node.v1.RoomActivity;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.NamespaceFacts;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.wire.Errors;
import io.grpc.Context;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The lists that this node keeps current in one namespace, by user and by room. Owned by the loop of the lists. */
final class NamespaceLists implements ActivityFeed.Listener {

    /** The heap that a list needs to follow a room, beside the room's name. */
    static final int ROOM_BYTES = 256;

    private final RoomLists node;
    private final NamespaceFacts facts;
    private final ActivityFeed feed;
    private final Map<String, UserList> byUser = new HashMap<>();
    private final SetMultimap<String, UserList> byRoom = HashMultimap.create(16, 1);

    NamespaceLists(RoomLists node, NamespaceFacts facts) {
        this.node = node;
        this.facts = facts;
        this.feed = new ActivityFeed(node.reads, facts, node.loop, this);
    }

    ActivityFeed feed() {
        return feed;
    }

    UserList of(String user, long share) {
        return byUser.computeIfAbsent(
                user, first -> new UserList(this, user, new Requester(share, Context.ROOT), node.loop));
    }

    ListReader reader(String user, Requester client) {
        return new ListReader(node.reads.source(), facts, user, client, feed.freshness());
    }

    void inTurn(Supplier<CompletableFuture<?>> step) {
        node.inTurn(step);
    }

    /** A list may take only as much as it leaves free, so the longest ones are refused first. */
    void follow(UserList list, List<String> channels) {
        ByteBudget budget = node.budget;
        for (String channel : channels) {
            if (list.rooms.contains(channel)) {
                continue;
            }
            if ((long) ROOM_BYTES * list.rooms.size() > budget.max() - budget.taken() || !budget.take(bytes(channel))) {
                list.end(Errors.overloaded(Checks.text(
                        "rooms of this list",
                        list.rooms.size() + 1,
                        "fewer while this node's memory for lists is short")));
                return;
            }
            list.rooms.add(channel);
            byRoom.put(channel, list);
        }
    }

    void unfollow(UserList list, String channel) {
        if (list.rooms.remove(channel)) {
            byRoom.remove(channel, list);
            node.budget.giveBack(bytes(channel));
        }
    }

    /** The list has no client left. */
    void forget(UserList list) {
        List.copyOf(list.rooms).forEach(channel -> unfollow(list, channel));
        if (byUser.remove(list.user, list) && byUser.isEmpty()) {
            feed.close();
            node.forget(facts, this);
        }
    }

    @Override
    public void changed(List<RoomActivity> activity) {
        for (RoomActivity each : activity) {
            UserList own = byUser.get(each.getUser());
            if (own != null) {
                own.ownChanged(each.getChannel());
            } else if (each.getUser().isEmpty()) {
                List.copyOf(byRoom.get(each.getChannel())).forEach(list -> list.changed(each.getChannel()));
            }
        }
    }

    @Override
    public void restarted() {
        forEach(UserList::restart);
    }

    @Override
    public void shardFailed() {
        forEach(UserList::shardFailed);
    }

    @Override
    public void namespaceDeleted() {
        forEach(list -> list.end(ShardMap.deleted(facts.name())));
    }

    private void forEach(Consumer<UserList> action) {
        List.copyOf(byUser.values()).forEach(action);
    }

    private static long bytes(String channel) {
        return ROOM_BYTES + 2L * channel.length();
    }
}
