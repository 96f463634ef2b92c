package dev.skein.systemtests.model.readers;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Calls.eventually;
import static dev.skein.systemtests.model.nodes.Calls.retry;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;
import static dev.skein.systemtests.model.nodes.Mismatch.expectEqual;

import dev.skein.client.ChannelExtent;
import dev.skein.client.Position;
import dev.skein.client.Reason;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Subscription;
import dev.skein.systemtests.model.nodes.Node;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.nodes.Site;
import dev.skein.systemtests.model.reference.Item;
import dev.skein.systemtests.model.reference.Model;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Subscriptions that stay attached, and positions that absent clients keep. Checks G5 and G12. */
public final class Subscribers {

    private final Nodes nodes;
    private final Model model;
    private final OpenRooms rooms;
    private final List<Attached> attached = new ArrayList<>();
    private final List<Bookmark> bookmarks = new ArrayList<>();

    /** Epochs that a namespace deletion or a forced recovery has ended: only their positions may be refused. */
    private final Set<Long> endedEpochs = new HashSet<>();

    private record Attached(Node node, Subscription subscription, Position start, Transcript transcript) {}

    private record Bookmark(String channel, Position position, Item item) {}

    public Subscribers(Nodes nodes, Model model, OpenRooms rooms) {
        this.nodes = nodes;
        this.model = model;
        this.rooms = rooms;
    }

    public OpenRooms rooms() {
        return rooms;
    }

    /** Follows a channel from its end, and remembers that position. */
    public void attach(Node node, String channel) {
        ChannelExtent extent = retry(() -> await(node.client().describeChannel(channel)));
        Position start = new Position(extent.epoch(), extent.lastSerial());
        Transcript transcript = new Transcript(channel, start.serial());
        Subscription subscription = node.client().subscribe(channel, SubscribeOptions.fromPosition(start), transcript);
        transcript.awaitCaughtUp();
        attached.add(new Attached(node, subscription, start, transcript));
        Item last = model.channel(channel).assigned().get(start.serial());
        if (last != null) {
            bookmarks.add(new Bookmark(channel, start, last));
        }
    }

    /** The histories of the channels with this prefix are about to end. */
    public void endEpochs(String prefix) {
        attached.stream()
                .filter(each -> each.subscription.channel().startsWith(prefix))
                .forEach(each -> endedEpochs.add(each.start.epoch()));
    }

    public void check(String prefix) {
        for (Attached each : attached) {
            if (nodes.running().contains(each.node)) {
                eventually(() -> check(each));
            }
        }
        rooms.check(prefix);
        List<String> channels = model.channels(prefix);
        for (Bookmark each : bookmarks) {
            if (channels.contains(each.channel)) {
                retry(() -> resume(each)).ifPresent(messages -> checkResumed(each, messages));
            }
        }
    }

    private void check(Attached subscriber) {
        String channel = subscriber.subscription.channel();
        String name = "attached subscription of " + channel + " at " + subscriber.node.site();
        Optional<Reason> ended = subscriber.transcript.ended();
        if (ended.isPresent()) {
            expect(mayRefuse(subscriber.start, ended.get()), name, ended.get(), "no end");
        } else if (model.hasChannel(channel)) {
            List<Seen> received = subscriber.transcript.messages();
            for (Seen message : received) {
                Item item = model.channel(channel).assigned().get(message.serial());
                expect(item != null && item.payload().equals(message.payload()), name, message, String.valueOf(item));
            }
            List<Seen> owed = readableAfter(channel, subscriber.start);
            expect(received.containsAll(owed), name, received, "all of " + owed);
        }
    }

    private Optional<List<Seen>> resume(Bookmark bookmark) {
        try {
            return Optional.of(
                    GrpcReads.subscription(nodes.at(Site.GATEWAY).client(), bookmark.channel, bookmark.position));
        } catch (SkeinException refused) {
            if (mayRefuse(bookmark.position, refused.reason())) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    private void checkResumed(Bookmark bookmark, List<Seen> messages) {
        Item there = model.channel(bookmark.channel).assigned().get(bookmark.position.serial());
        expect(bookmark.item.equals(there), "position of another history", bookmark, "a refusal");
        expectEqual(
                "messages after " + bookmark,
                Seen.withoutLingering(messages, model),
                readableAfter(bookmark.channel, bookmark.position));
    }

    private boolean mayRefuse(Position position, Reason reason) {
        return endedEpochs.contains(position.epoch())
                && Set.of(Reason.POSITION_LOST, Reason.WRONG_EPOCH, Reason.UNKNOWN_NAMESPACE)
                        .contains(reason);
    }

    private List<Seen> readableAfter(String channel, Position position) {
        return Seen.all(model.readable(channel)).stream()
                .filter(each -> each.serial() > position.serial())
                .toList();
    }
}
