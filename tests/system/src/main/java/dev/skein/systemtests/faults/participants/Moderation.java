package dev.skein.systemtests.faults.participants;

import dev.skein.client.Author;
import dev.skein.client.Change;
import dev.skein.client.Credential;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomRole;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.local.check.ParticipationHolds.Effect;
import dev.skein.local.check.ParticipationHolds.LogEntry;
import dev.skein.local.check.ParticipationHolds.RoomLog;
import dev.skein.local.launch.NodeRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Removes users and adds them again, through any node, and follows the rooms' logs as a service. A change may fail or
 * come late: only the log says who takes part. One thread sends at a time.
 */
final class Moderation implements AutoCloseable {

    static final String OWNER = "owner";

    private record Seat(String room, String user) {}

    private record Removal(String user, long sentNanos) {}

    private final List<SkeinClient> services = new ArrayList<>();
    private final List<SkeinClient> owners = new ArrayList<>();
    private final List<Seat> seats = new ArrayList<>();
    private final Set<Seat> absent = new HashSet<>();
    private final Cycle<Seat> turns;
    private final Recorder recorder;
    private final Random random;

    /** When each change was sent, by its message id. */
    private final Map<String, Long> requests = new ConcurrentHashMap<>();

    private final Queue<Removal> removals = new ConcurrentLinkedQueue<>();
    private final Map<String, List<LogEntry>> logs = new TreeMap<>();

    Moderation(Access access, List<String> users, Recorder recorder, Random random) throws IOException {
        this.recorder = recorder;
        this.random = random;
        for (NodeRecord node : access.cluster().state().nodes()) {
            services.add(access.connect(node, access.root()));
            owners.add(access.connect(node, Credential.token(access.token(OWNER))));
        }
        for (String room : RoomTraffic.ROOMS) {
            users.forEach(user -> seats.add(new Seat(room, user)));
            List<LogEntry> log = Collections.synchronizedList(new ArrayList<>());
            logs.put(room, log);
            services.get(0).subscribe(room, SubscribeOptions.fromSerial(1), event -> {
                if (event instanceof Message message && !message.ephemeral()) {
                    log.add(entry(message));
                }
            });
        }
        turns = new Cycle<>(seats, random);
    }

    /** Creates the rooms if need be, and makes every user a participant of each. */
    CompletableFuture<Void> admitAll() {
        SkeinClient service = services.get(0);
        List<CompletableFuture<?>> changes = new ArrayList<>();
        for (String room : RoomTraffic.ROOMS) {
            // A repeated creation is a conflict. If the room is missing, the next change fails.
            var _ = send(service, room, RoomChange.create().withHideHistory(hidesHistory(room)), "");
            changes.add(send(service, room, RoomChange.add(OWNER, RoomRole.OWNER), ""));
        }
        seats.forEach(seat -> changes.add(admit(service, seat)));
        return CompletableFuture.allOf(changes.toArray(CompletableFuture<?>[]::new));
    }

    /** Removes or adds the next user. Some turns are skipped, so that absences differ in length. */
    void turn() {
        Seat seat = turns.next();
        if (random.nextInt(4) == 0) {
            return;
        }
        int node = random.nextInt(services.size());
        SkeinClient moderator = (random.nextBoolean() ? owners : services).get(node);
        if (absent.remove(seat)) {
            var _ = send(moderator, seat.room, RoomChange.pin(recorder.lastMessage(seat.room)), "");
            var _ = admit(moderator, seat);
            return;
        }
        absent.add(seat);
        Removal removal = new Removal(seat.user, System.nanoTime());
        CompletableFuture<Receipt> sent = switch (random.nextInt(3)) {
            case 0 -> send(moderator, seat.room, RoomChange.remove(seat.user), "");
            case 1 -> send(moderator, seat.room, RoomChange.ban(seat.user), "");
            default -> send(services.get(node), seat.room, RoomChange.leave(), seat.user);
        };
        var _ = sent.thenAccept(receipt -> {
            if (!receipt.duplicate()) {
                removals.add(removal);
            }
        });
    }

    /** The user of each acknowledged removal that was sent after this time. */
    List<String> removedSince(long nanos) {
        return removals.stream()
                .filter(each -> each.sentNanos > nanos)
                .map(Removal::user)
                .toList();
    }

    Map<String, RoomLog> logs() {
        Map<String, RoomLog> copies = new TreeMap<>();
        logs.forEach((room, log) -> copies.put(room, new RoomLog(hidesHistory(room), List.copyOf(log))));
        return copies;
    }

    private static boolean hidesHistory(String room) {
        return RoomTraffic.ROOMS.indexOf(room) % 2 == 0;
    }

    private CompletableFuture<Receipt> admit(SkeinClient client, Seat seat) {
        var _ = send(client, seat.room, RoomChange.unban(seat.user), "");
        return send(client, seat.room, RoomChange.add(seat.user), "");
    }

    private CompletableFuture<Receipt> send(SkeinClient client, String room, RoomChange change, String author) {
        String id = "change-" + requests.size();
        requests.put(id, System.nanoTime());
        OutgoingMessage message =
                OutgoingMessage.ofChange(Change.ofRoom(change)).withMessageId(id);
        return client.publish(room, author.isEmpty() ? message : message.withUser(author))
                .thenApply(receipt -> {
                    recorder.committed(room, receipt.serial());
                    return receipt;
                });
    }

    private LogEntry entry(Message message) {
        String author = message.author().map(Author::user).orElse("");
        RoomChange change = message.change().flatMap(Change::room).orElse(RoomChange.update());
        Effect effect = switch (change.action()) {
            case ADD -> Effect.ADMITS;
            case REMOVE, BAN, LEAVE -> Effect.EXPELS;
            default -> Effect.NONE;
        };
        return new LogEntry(
                message.serial(),
                author,
                message.text(),
                effect,
                change.user().isEmpty() ? author : change.user(),
                message.messageId().map(requests::get).orElse(Long.MAX_VALUE));
    }

    @Override
    public void close() {
        services.forEach(SkeinClient::close);
        owners.forEach(SkeinClient::close);
    }
}
