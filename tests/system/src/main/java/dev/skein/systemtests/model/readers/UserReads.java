package dev.skein.systemtests.model.readers;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Calls.retry;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;
import static dev.skein.systemtests.model.nodes.Mismatch.expectEqual;

import com.google.common.collect.Comparators;
import dev.skein.client.DirectoryQuery;
import dev.skein.client.FoldedQuery;
import dev.skein.client.HistoryQuery;
import dev.skein.client.ListedRoom;
import dev.skein.client.Participant;
import dev.skein.client.ParticipantPage;
import dev.skein.client.ParticipantQuery;
import dev.skein.client.Position;
import dev.skein.client.Reason;
import dev.skein.client.Room;
import dev.skein.client.RoomPage;
import dev.skein.client.RoomQuery;
import dev.skein.client.RoomRole;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.Totals;
import dev.skein.systemtests.model.nodes.Node;
import dev.skein.systemtests.model.reference.Fold;
import dev.skein.systemtests.model.reference.Model;
import dev.skein.systemtests.model.reference.RoomModel;
import dev.skein.systemtests.model.reference.RoomView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;

/** Compares what one user reads of rooms at one node with the model. The first result must be right. */
record UserReads(Model model, Node node, SkeinClient client, String user) {

    /** Small, so that there are several pages. */
    private static final int PAGE = 2;

    void checkRoom(String channel) {
        RoomView view = new RoomView(model.channel(channel), user);
        Optional<RoomView> inside = Optional.of(view).filter(RoomView::takesPart);
        Optional<List<Seen>> visible = inside.map(each -> Seen.all(model.readable(channel).stream()
                .filter(message -> view.shows(message.serial(), message.item()))
                .toList()));
        String of = " of " + channel;
        compare("description" + of, () -> described(await(client.rooms().describe(channel))), view.described());
        compare("participants" + of, () -> people(ParticipantQuery.of(channel)), inside.map(RoomView::participants));
        compare("history" + of, () -> GrpcReads.history(client, HistoryQuery.oldestFirst(channel)), visible);
        compare("backward history" + of, () -> GrpcReads.history(client, HistoryQuery.newestFirst(channel)), visible);
        compare("folded history" + of, () -> GrpcReads.folded(client, channel, user), inside.map(RoomView::lines));
        Position start = new Position(
                retry(() -> await(node.client().describeChannel(channel))).epoch(), 0);
        compare(
                "subscription" + of,
                () -> Seen.withoutLingering(GrpcReads.subscription(client, channel, start), model),
                visible);
        checkSeenBy(channel, view);
        checkReactions(channel, view);
        if (view.takesPart()) {
            checkConversations(channel, view);
        }
        RoomModel room = view.channel().room();
        if (room.role(user).compareTo(RoomRole.MODERATOR) >= 0) {
            compare(
                    "bans" + of,
                    () -> people(ParticipantQuery.bannedFrom(channel)).stream()
                            .map(RoomView.Person::user)
                            .toList(),
                    Optional.of(room.banned()));
        }
    }

    private void checkConversations(String channel, RoomView view) {
        FoldedQuery room = FoldedQuery.newest(channel).withUser(user);
        compare(
                "pins of " + channel,
                () -> await(client.rooms().describe(channel)).pins(),
                Optional.of(view.pins()));
        compare(
                "pages around the middle of " + channel,
                () -> GrpcReads.folded(
                        client, room.withAround(1 + view.channel().lastSerial() / 2)),
                Optional.of(view.lines()));
        compare(
                "replies in " + channel,
                () -> await(client.foldedHistory(room.withLimit(1_000))).messages().stream()
                        .map(each -> each.replies()
                                .map(replies -> List.of(replies.count(), replies.last()))
                                .orElse(List.of()))
                        .toList(),
                Optional.of(view.lines().stream()
                        .map(line -> view.thread(line.serial()))
                        .map(thread -> thread.isEmpty()
                                ? List.<Long>of()
                                : List.of((long) thread.size(), thread.getLast().serial()))
                        .toList()));
        for (long parent : new Fold(view.channel(), user).parents()) {
            compare(
                    "thread " + channel + "/" + parent,
                    () -> GrpcReads.folded(client, room.withThread(parent)),
                    Optional.of(view.thread(parent)));
        }
    }

    /** Asks at each marker and just after it, which is where the result changes. */
    private void checkSeenBy(String channel, RoomView view) {
        view.participants().stream()
                .flatMapToLong(each -> LongStream.of(each.read(), each.read() + 1))
                .filter(serial -> serial > 0)
                .distinct()
                .forEach(serial -> compare(
                        "who has seen " + channel + "/" + serial,
                        () -> people(ParticipantQuery.seenBy(channel, serial)),
                        Optional.of(view.seenBy(serial)).filter(seen -> view.takesPart())));
    }

    private void checkReactions(String channel, RoomView view) {
        for (long target : new Fold(view.channel(), user).reactionTargets()) {
            compare(
                    "who reacted to " + channel + "/" + target,
                    () -> GrpcReads.whoReacted(client, channel, target),
                    Optional.of(view.whoReacted(target)).filter(users -> view.takesPart()));
        }
    }

    void checkList(String namespace) {
        List<ListedRoom> rooms = retry(() -> list(namespace));
        String name = "list of " + user + " at " + node.site();
        expectEqual(name, byChannel(rooms), expectedList(model, namespace, user));
        Totals totals = retry(() -> await(client.rooms().totals(namespace)));
        expectEqual(
                "totals of the " + name,
                List.of(totals.unread(), totals.mentions()),
                List.of(
                        rooms.stream()
                                .filter(room -> !room.silenced())
                                .mapToInt(ListedRoom::unread)
                                .sum(),
                        rooms.stream().mapToInt(ListedRoom::mentions).sum()));
        expectEqual(
                "directory for the " + name,
                retry(() -> await(client.rooms().directory(DirectoryQuery.of(namespace)))).rooms().stream()
                        .map(Room::channel)
                        .toList(),
                model.channels(namespace + ":").stream()
                        .filter(channel -> model.channel(channel)
                                .room()
                                .settings()
                                .filter(RoomModel.Settings::open)
                                .isPresent())
                        .toList());
        Comparator<ListedRoom> order = Comparator.comparing(ListedRoom::favorite)
                .thenComparing(ListedRoom::activity)
                .reversed()
                .thenComparing(each -> each.room().channel());
        expect(Comparators.isInStrictOrder(rooms, order), "order of the " + name, rooms, "by activity");
        rooms.forEach(room -> room.lastMessage()
                .ifPresent(last -> expect(
                        !room.activity().isBefore(last.message().time()),
                        "activity in the " + name,
                        room,
                        "its last message's or later")));
    }

    static Map<String, RoomView.Listed> expectedList(Model model, String namespace, String user) {
        Map<String, RoomView.Listed> rooms = new TreeMap<>();
        model.channels(namespace + ":")
                .forEach(channel -> new RoomView(model.channel(channel), user)
                        .listed()
                        .ifPresent(room -> rooms.put(channel, room)));
        return rooms;
    }

    static Map<String, RoomView.Listed> byChannel(List<ListedRoom> rooms) {
        Map<String, RoomView.Listed> listed = new TreeMap<>();
        rooms.forEach(each -> listed.put(
                each.room().channel(),
                new RoomView.Listed(
                        described(each.room()),
                        each.lastMessage().map(last -> last.serial() + " " + last.text()),
                        each.unread(),
                        each.markedUnread(),
                        each.mentions(),
                        each.favorite(),
                        each.silenced())));
        return listed;
    }

    private List<ListedRoom> list(String namespace) throws IOException {
        List<ListedRoom> rooms = new ArrayList<>();
        for (var next = Optional.of(RoomQuery.of(namespace).withLimit(PAGE).fromLeaders()); next.isPresent(); ) {
            RoomPage page = await(client.rooms().list(next.get()));
            if (page.partial()) {
                throw new IOException("the list is partial");
            }
            rooms.addAll(page.rooms());
            next = page.next();
        }
        return rooms;
    }

    private List<RoomView.Person> people(ParticipantQuery query) {
        List<RoomView.Person> people = new ArrayList<>();
        for (var next = Optional.of(query.withLimit(PAGE)); next.isPresent(); ) {
            ParticipantPage page = await(client.rooms().participants(next.get()));
            page.participants().forEach(each -> people.add(person(each)));
            next = page.next();
        }
        return people;
    }

    private static RoomView.Described described(Room room) {
        return new RoomView.Described(
                new RoomModel.Settings(
                        room.open(),
                        room.hideHistory(),
                        room.direct(),
                        room.description().orElse(""),
                        room.moderatorsOnly()),
                room.participants(),
                room.own().map(UserReads::person),
                room.directWith(),
                room.blocked());
    }

    private static RoomView.Person person(Participant each) {
        return new RoomView.Person(
                each.user(), each.role(), each.joinedSerial(), each.mutedUntil().isPresent(), each.read());
    }

    /** @param expected empty: the user is refused as no participant */
    private <T> void compare(String name, Callable<T> read, Optional<T> expected) {
        Readers.compare(name + " for " + user + " at " + node.site(), () -> unlessRefused(read), expected);
    }

    private static <T> Optional<T> unlessRefused(Callable<T> read) throws Exception {
        try {
            return Optional.of(read.call());
        } catch (SkeinException refused) {
            if (refused.reason() != Reason.NOT_PARTICIPANT) {
                throw refused;
            }
            return Optional.empty();
        }
    }
}
