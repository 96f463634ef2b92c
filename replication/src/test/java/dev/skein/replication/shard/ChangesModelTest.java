package dev.skein.replication.shard;

import static dev.skein.replication.shard.ChangingShard.change;
import static dev.skein.replication.shard.ChangingShard.folded;
import static dev.skein.replication.shard.ChangingShard.message;
import static dev.skein.replication.shard.ChangingShard.unread;
import static dev.skein.replication.shard.DeletingShard.range;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.core.testing.Schedules;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.proto.node.v1.ReadFoldedRequest;
import dev.skein.proto.node.v1.ReadFoldedResponse;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.FoldedViews;
import dev.skein.replication.TailMessage;
import dev.skein.replication.shard.row.Keys;
import dev.skein.wire.ChangeKinds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random changes, deletions and expiry, against a fold over the plain history. */
@Tag("simulation")
final class ChangesModelTest {
    private static final List<String> USERS = List.of("ann", "bob", "cy");
    private static final List<String> KINDS =
            List.of("edit", "append", "append", "delete", "react", "react", "react", "unreact", "unreact", "read");

    private final ChangingShard room = new ChangingShard(1);
    private final TestShard shard = room.shard;

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("skein.seeds", Schedules.seeds(12)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void replicasAndRestoresAgreeWithAFoldOfThePlainHistory(int seed) throws IOException {
        Random random = new Random(seed);
        shard.policy(policy -> policy.setRetention(Retention.newBuilder()
                        .setMessagesPerChannel(seed % 3 == 1 ? 6 : 0)
                        .setBytesPerChannel(seed % 4 == 1 ? 400 : 0))
                .setCompactAfterMs(seed % 2 == 0 ? 50 : 0));
        TestShard copy = room.shard.copy();
        for (int step = 1; step <= 300; step++) {
            shard.now += 10;
            shard.wallMillis = shard.now;
            step(random);
            room.assertFollowedBy(copy);
            copy = step % 37 == 0 ? room.shard.copy() : copy;
            check(shard, new Fold());
            check(copy, new Fold());
        }
        ChangingShard restored = new ChangingShard(2);
        restored.shard.now = shard.now;
        restored.commands.restore(room.commands.export(0));
        check(restored.shard, new Fold());

        room.cleanUp();
        assertEquals(0, new Fold().orphans);
        room.commands.remove(range(1, -1));
        room.cleanUp();
        assertEquals(0, room.derivedRows());
        assertEquals(0, room.rows(Keys.MESSAGE_LISTS));
    }

    private void step(Random random) {
        long last = shard.machine.extent(TestShard.ROOM).lastSerial();
        long recent = Math.max(1, last - random.nextInt(15));
        switch (random.nextInt(25)) {
            case 0, 1 -> room.commands.remove(range(recent, recent + random.nextInt(3)));
            case 2 -> room.commands.remove(range(1, Math.max(1, recent - 20)));
            case 3 -> shard.apply(TestShard.expiry(shard.machine, shard.now - 300));
            case 4, 5 -> room.cleanUpOnce(1 + random.nextInt(4));
            default -> publish(random, last);
        }
    }

    private void publish(Random random, long before) {
        Fold fold = new Fold();
        long last = before;
        List<MessageBody.Builder> bodies = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        for (int left = random.nextInt(4); left >= 0; left--) {
            MessageBody.Builder body = draw(random, fold, last);
            Optional<String> notStored = fold.notStored(body.build(), last);
            if (notStored.isEmpty()) {
                fold.clearIfModerated(body.getChange());
                fold.add(++last, body.build());
            }
            bodies.add(body);
            expected.add(notStored.orElse(Long.toString(last)));
        }
        assertEquals(expected, room.sendAll(bodies));
    }

    private static MessageBody.Builder draw(Random random, Fold fold, long last) {
        String user = USERS.get(random.nextInt(USERS.size()));
        List<Long> live = List.copyOf(fold.messages.descendingKeySet());
        if (live.isEmpty() || random.nextInt(7) == 0) {
            return message(user, "m" + last).setTtlMs(random.nextInt(4) == 0 ? 150 : 0);
        }
        long target = random.nextInt(8) == 0
                ? 1 + random.nextLong(last + 1)
                : live.get(random.nextInt(Math.min(4, live.size())));
        MessageBody.Builder body =
                change(user, KINDS.get(random.nextInt(KINDS.size())), target, random.nextBoolean() ? "x" : "y");
        body.getChangeBuilder().setModerator(random.nextInt(3) == 0);
        return body;
    }

    private static void check(TestShard replica, Fold fold) {
        ReadFoldedRequest.Builder forAll =
                ReadFoldedRequest.newBuilder().setBytesMax(1 << 20).addAllViewers(USERS);
        forAll.getPageBuilder().setChannel(TestShard.ROOM).setLimit(7);
        ReadFoldedResponse shared = replica.machine.readFolded(forAll.build());
        for (String user : USERS) {
            assertEquals(
                    ChangingShard.page(replica, user, 0, 7),
                    FoldedViews.apply(shared.getPage(), shared.getViews(USERS.indexOf(user))));
            assertEquals(
                    fold.messages.values().stream()
                            .map(state -> state.line(user))
                            .toList(),
                    folded(replica, user));
            long read = fold.read.getOrDefault(user, 0L);
            UnreadCount count = unread(replica, user, 1_000);
            assertEquals(read, count.getRead());
            assertEquals(
                    fold.messages.tailMap(read, false).values().stream()
                            .filter(state -> !state.author.equals(user))
                            .count(),
                    count.getUnread());
        }
    }

    private static final class State {
        final Map<String, Map<String, Long>> reactions = new TreeMap<>();
        long serial;
        long version;
        String author;
        String text;

        Map<String, Long> users(String reaction) {
            return reactions.computeIfAbsent(reaction, first -> new HashMap<>());
        }

        String line(String user) {
            StringBuilder line = new StringBuilder(serial + "@" + version + " " + text);
            reactions.forEach((name, users) -> line.append(
                    users.isEmpty() ? "" : " " + name + "=" + users.size() + (users.containsKey(user) ? "*" : "")));
            return line.toString();
        }
    }

    private final class Fold {
        final NavigableMap<Long, State> messages = new TreeMap<>();
        final Map<String, Long> read = new HashMap<>();
        final Map<String, Long> markers = new HashMap<>();

        /** A marker may also pass a message that has expired and is still stored. */
        final NavigableSet<Long> expired = new TreeSet<>();

        int orphans;

        Fold() {
            shard.dump().forEach(row -> expired.add(row.serial()));
            for (TailMessage message : shard.machine
                    .read(ChannelQuery.forward(TestShard.ROOM, 1, 10_000, 1 << 20))
                    .messages()) {
                expired.remove(message.serial());
                add(message.serial(), message.stored().getBody());
            }
        }

        Optional<String> notStored(MessageBody body, long last) {
            Change change = body.getChange();
            String user = body.getUser();
            State state = messages.get(change.getTarget());
            if (!body.hasChange()) {
                return Optional.empty();
            }
            if (change.getKind() == ChangeKind.CHANGE_KIND_READ && change.getTarget() <= last) {
                boolean passes = Stream.concat(messages.keySet().stream(), expired.stream())
                        .anyMatch(serial -> serial > read.getOrDefault(user, 0L) && serial <= change.getTarget());
                return Optional.ofNullable(passes ? null : markers.get(user)).map(serial -> "=" + serial);
            }
            if (state == null) {
                return Optional.of("TARGET_NOT_FOUND");
            }
            Long reacted = state.users(change.getReaction()).get(user);
            return Optional.ofNullable(
                    switch (change.getKind()) {
                        case CHANGE_KIND_REACT -> reacted == null ? null : "=" + reacted;
                        case CHANGE_KIND_UNREACT ->
                            (change.getModerator()
                                            ? state.users(change.getReaction()).isEmpty()
                                            : reacted == null)
                                    ? "TARGET_NOT_FOUND"
                                    : null;
                        default -> change.getModerator() || state.author.equals(user) ? null : "NOT_AUTHOR";
                    });
        }

        /** In the history, the cleared reactions are gone already. */
        void clearIfModerated(Change change) {
            if (ChangeKinds.clearsReaction(change)) {
                messages.get(change.getTarget()).users(change.getReaction()).clear();
            }
        }

        void add(long serial, MessageBody body) {
            Change change = body.getChange();
            State state = messages.getOrDefault(change.getTarget(), new State());
            String text = body.getPayload().toStringUtf8();
            switch (change.getKind()) {
                case CHANGE_KIND_EDIT -> state.text = text;
                case CHANGE_KIND_APPEND -> state.text += text;
                case CHANGE_KIND_DELETE -> messages.remove(change.getTarget());
                case CHANGE_KIND_REACT -> state.users(change.getReaction()).put(body.getUser(), serial);
                case CHANGE_KIND_UNREACT -> state.users(change.getReaction()).remove(body.getUser());
                case CHANGE_KIND_READ -> {
                    read.put(body.getUser(), change.getTarget());
                    markers.put(body.getUser(), serial);
                }
                default -> {
                    state.serial = serial;
                    state.version = serial;
                    state.author = body.getUser();
                    state.text = text;
                    messages.put(serial, state);
                }
            }
            boolean revision = ChangeKinds.isRevision(change.getKind());
            state.version = revision ? serial : state.version;
            orphans += state.serial == 0 && (revision || ChangeKinds.isReaction(change.getKind())) ? 1 : 0;
        }
    }
}
