package dev.skein.systemtests.model.readers;

import static dev.skein.systemtests.model.nodes.Calls.eventually;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;
import static dev.skein.systemtests.model.nodes.Mismatch.expectEqual;

import dev.skein.client.RoomListUpdate;
import dev.skein.client.RoomListWatch;
import dev.skein.systemtests.model.nodes.Node;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.nodes.Site;
import dev.skein.systemtests.model.reference.Model;
import dev.skein.systemtests.model.reference.RoomModel;
import dev.skein.systemtests.model.reference.RoomView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Each user's list of rooms, watched for the whole trial. Each must come to equal the model's. Used by one thread. */
final class WatchedLists {

    /** Of the users in turn: a gateway-only node, a learner and a voter. */
    private static final List<Site> SITES = List.of(Site.GATEWAY, Site.US, Site.EU_A);

    private record Key(Node node, String namespace, String user) {}

    private final Nodes nodes;
    private final Model model;
    private final Map<Key, Watched> lists = new HashMap<>();

    WatchedLists(Nodes nodes, Model model) {
        this.nodes = nodes;
        this.model = model;
    }

    /** A watch is started at its first check, and again after an erasure or a deleted namespace has ended it. */
    void check(String namespace) {
        for (String user : RoomModel.USERS) {
            Key key = new Key(nodes.near(SITES.get(RoomModel.USERS.indexOf(user))), namespace, user);
            eventually(() -> expectEqual(
                    "watched list of " + user + " at " + key.node.site(),
                    lists.compute(
                                    key,
                                    (same, old) ->
                                            old == null || old.watch.ended().isDone() ? new Watched(key) : old)
                            .shown(),
                    UserReads.expectedList(model, namespace, user)));
        }
    }

    private final class Watched {

        private final Map<String, RoomView.Listed> rooms = new TreeMap<>();
        private final RoomListWatch watch;
        private boolean complete;

        Watched(Key key) {
            watch = nodes.users().at(key.node, key.user).rooms().watch(key.namespace, 10, this::update);
        }

        synchronized Map<String, RoomView.Listed> shown() {
            expect(complete, "watched list", rooms, "a complete one");
            return new TreeMap<>(rooms);
        }

        private synchronized void update(RoomListUpdate update) {
            if (update.reset()) {
                rooms.clear();
            }
            update.removed().forEach(rooms::remove);
            rooms.putAll(UserReads.byChannel(update.rooms()));
            complete = !update.partial();
        }
    }
}
