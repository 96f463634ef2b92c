package dev.skein.benchmarks.chat;

import dev.skein.benchmarks.audience.Tokens;
import dev.skein.benchmarks.system.ProtectedCluster;
import dev.skein.client.Change;
import dev.skein.client.Credential;
import dev.skein.client.FoldedQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.RoomQuery;
import dev.skein.client.SkeinClient;
import dev.skein.core.Checks;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Signed-in users of the Java client. Several workers share one, because each client has threads of its own. */
final class GrpcUsers implements AutoCloseable {
    private static final int USERS = 16;

    private final List<SkeinClient> clients;

    GrpcUsers(ProtectedCluster cluster, Tokens tokens) {
        clients = IntStream.range(0, USERS)
                .mapToObj(number -> cluster.connect(number, Credential.token(tokens.of(user(number)))))
                .toList();
    }

    static String user(int workerOrRoom) {
        return "java" + workerOrRoom % USERS;
    }

    Caller caller() {
        return new Caller(
                "gRPC",
                Map.of(
                        Operation.LIST,
                                turn -> client(turn)
                                        .rooms()
                                        .list(RoomQuery.of(SkeinChat.NAMESPACE))
                                        .get(),
                        Operation.OPEN_LOCALLY, turn -> page(turn, 0),
                        Operation.SCROLL_BACK, turn -> page(turn, SkeinChat.ROOM_CHANGES + ChatRooms.PAGE + 1),
                        Operation.SEND, turn -> publish(turn, OutgoingMessage.of(turn.payload())),
                        Operation.REACT, turn -> publish(turn, OutgoingMessage.ofChange(reaction(turn))),
                        Operation.MARK_READ, this::sendAndMark));
    }

    private static Change reaction(Turn turn) {
        return turn.withdraws() ? Change.unreact(target(turn), "+1") : Change.react(target(turn), "+1");
    }

    private static int target(Turn turn) {
        return SkeinChat.ROOM_CHANGES + turn.message();
    }

    private void page(Turn turn, int before) throws Exception {
        FoldedQuery query = FoldedQuery.newest(SkeinChat.channel(turn.quietRoom()))
                .withBefore(before)
                .withLocalRead(0);
        int messages = client(turn).foldedHistory(query).get().messages().size();
        Checks.check(messages == ChatRooms.PAGE, "page", messages, ChatRooms.PAGE + " messages");
    }

    private void sendAndMark(Turn turn) throws Exception {
        long serial = publish(turn, OutgoingMessage.of(turn.payload()));
        publish(turn, OutgoingMessage.ofChange(Change.read(serial)));
    }

    private long publish(Turn turn, OutgoingMessage message) throws Exception {
        return client(turn)
                .publish(SkeinChat.channel(turn.busyRoom()), message)
                .get()
                .serial();
    }

    private SkeinClient client(Turn turn) {
        return clients.get(turn.worker() % USERS);
    }

    @Override
    public void close() {
        clients.forEach(SkeinClient::close);
    }
}
