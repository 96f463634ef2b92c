package dev.skein.systemtests.model.readers;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Calls.eventually;
import static dev.skein.systemtests.model.nodes.Calls.retry;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;
import static dev.skein.systemtests.model.nodes.Mismatch.expectEqual;

import dev.skein.client.ChannelExtent;
import dev.skein.client.Deletion;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Position;
import dev.skein.client.Unread;
import dev.skein.systemtests.model.nodes.Calls;
import dev.skein.systemtests.model.nodes.Mismatch;
import dev.skein.systemtests.model.nodes.Node;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.nodes.Site;
import dev.skein.systemtests.model.reference.Fold;
import dev.skein.systemtests.model.reference.Model;
import dev.skein.systemtests.model.reference.RoomModel;
import dev.skein.systemtests.model.reference.RoomView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Compares every kind of new read, at every running node, with the model. The first result must be right. */
public final class Readers implements AutoCloseable {

    private final Nodes nodes;
    private final Model model;
    private final WatchedLists lists;
    private final ExecutorService threads = Executors.newFixedThreadPool(10);

    public Readers(Nodes nodes, Model model) {
        this.nodes = nodes;
        this.model = model;
        this.lists = new WatchedLists(nodes, model);
    }

    /** Waits until history shows the removals that happen in the background, such as retention by age. */
    public void awaitRemovals(String prefix) {
        atEachNode(
                model.channels(prefix),
                (node, channel) -> eventually(() -> expectEqual(
                        "history of " + channel + " at " + node.site(),
                        GrpcReads.history(node.client(), HistoryQuery.oldestFirst(channel)),
                        Seen.all(model.readable(channel)))));
    }

    /** Reads the channels that begin with a prefix, and patterns over their namespaces. */
    public void check(String prefix) {
        List<String> channels = model.channels(prefix);
        List<String> changing = channels.stream().filter(model::hasChanges).toList();
        atEachNode(changing, this::checkFolded);
        atEachNode(changing, this::checkReactions);
        // The changes of a trimmed message follow it with the leader's next cleanup.
        changing.forEach(this::awaitRemovals);
        atEachNode(channels, this::checkChannel);
        List<String> rooms = channels.stream().filter(model::hasParticipants).toList();
        atEachNode(rooms, (node, room) -> users(node).forEach(user -> user.checkRoom(room)));
        List<String> listed = rooms.stream().map(Model::namespaceOf).distinct().toList();
        atEachNode(listed, (node, namespace) -> users(node).forEach(user -> user.checkList(namespace)));
        listed.forEach(lists::check);
        atEachNode(channels.stream().map(Model::namespaceOf).distinct().toList(), (node, namespace) -> {
            String pattern = namespace + (node.site() == Site.EU_B ? ":room." : ":");
            compare(
                    "pattern " + pattern + "* at " + node.site(),
                    () -> GrpcReads.pattern(node, pattern),
                    Seen.all(model.readable(pattern)));
        });
    }

    private void checkChannel(Node node, String channel) {
        String where = " of " + channel + " at " + node.site();
        ChannelExtent extent = retry(() -> await(node.client().describeChannel(channel)));
        expect(
                model.allowsLastSerial(channel, extent.lastSerial()),
                "last serial" + where,
                extent.lastSerial(),
                model.channel(channel).lastSerial());
        List<Seen> expected = Seen.all(model.readable(channel));
        long through = expected.stream().mapToLong(Seen::serial).max().orElse(0);
        Optional<String> reader = readerOfAll(channel);
        HttpReads http = new HttpReads(
                node,
                nodes.token(reader.orElse("reader")),
                channel,
                extent,
                model.channel(channel).lastSerial());
        compareLive(
                "subscription" + where,
                () -> GrpcReads.subscription(node.client(), channel, new Position(extent.epoch(), 0)),
                expected);
        if (reader.isPresent()) {
            compareLive("/events" + where, http::events, expected);
            compareLive("/poll" + where, http::poll, expected);
            compareLive("WebSocket recovery" + where, () -> new WebSocketRead(http).read(through), expected);
            compare("skein.history" + where, () -> new WebSocketRead(http).pages(), expected);
        }
        compare("history" + where, () -> GrpcReads.history(node.client(), HistoryQuery.oldestFirst(channel)), expected);
        compare(
                "backward history" + where,
                () -> GrpcReads.history(node.client(), HistoryQuery.newestFirst(channel)),
                expected);
        compare("server API history" + where, http::serverApi, expected);
        compare("console" + where, http::console, expected);
        compare(
                "purge preview" + where,
                () -> await(node.client().deletions().preview(Deletion.purge(channel)))
                        .messages(),
                (long) expected.size());
    }

    /** A user from whom the channel hides nothing. No user reads dead letters. */
    private Optional<String> readerOfAll(String channel) {
        return model.hasParticipants(channel)
                ? RoomModel.USERS.stream()
                        .filter(user -> model.channel(channel).room().shows(user, 1))
                        .findFirst()
                : Optional.of("reader").filter(anybody -> !channel.equals(Model.LETTERS));
    }

    private Stream<UserReads> users(Node node) {
        return RoomModel.USERS.stream()
                .map(user -> new UserReads(model, node, nodes.users().at(node, user), user));
    }

    private void checkFolded(Node node, String channel) {
        for (String user : Fold.USERS) {
            Fold fold = new Fold(model.channel(channel), user);
            String where = " of " + channel + " for " + user + " at " + node.site();
            compare("folded history" + where, () -> GrpcReads.folded(node.client(), channel, user), fold.lines());
            // Only participants have a count, and it begins where they joined.
            List<Long> expected = model.hasParticipants(channel)
                    ? new RoomView(fold.channel(), user)
                            .listed()
                            .map(room -> List.of(fold.read(), room.unread()))
                            .orElse(List.of(0L, 0L))
                    : List.of(fold.read(), fold.unread());
            Unread unread = retry(() -> await(node.client().unread(user, List.of(channel))))
                    .get(0);
            expectEqual("marker and unread count" + where, List.of(unread.read(), (long) unread.count()), expected);
        }
    }

    private void checkReactions(Node node, String channel) {
        Fold fold = new Fold(model.channel(channel), "");
        for (long target : fold.reactionTargets()) {
            compare(
                    "who reacted to " + channel + "/" + target + " at " + node.site(),
                    () -> GrpcReads.whoReacted(node.client(), channel, target),
                    fold.whoReacted(target));
        }
    }

    private void compareLive(String name, Callable<List<Seen>> read, List<Seen> expected) {
        compare(name, () -> Seen.withoutLingering(read.call(), model), expected);
    }

    static <T> void compare(String name, Callable<T> read, T expected) {
        T value;
        try {
            value = retry(read);
        } catch (Mismatch | AssertionError failed) {
            throw new Mismatch(name + ": " + failed.getMessage());
        }
        expectEqual(name, value, expected);
    }

    private void atEachNode(List<String> names, BiConsumer<Node, String> check) {
        List<Future<?>> checks = new ArrayList<>();
        for (String name : names) {
            nodes.running().forEach(node -> checks.add(threads.submit(() -> check.accept(node, name))));
        }
        checks.forEach(Calls::await);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
