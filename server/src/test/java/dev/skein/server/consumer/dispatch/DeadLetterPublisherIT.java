package dev.skein.server.consumer.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelPattern;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.consumer.DeadLetters;
import dev.skein.replication.consumer.GroupSpec;
import dev.skein.replication.consumer.LeasedMessage;
import dev.skein.server.loopback.LoopbackCluster;
import dev.skein.server.messaging.MessagingServices;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeadLetterPublisherIT {

    private static final String DEAD = "default:dead";

    private final LoopbackCluster cluster = LoopbackCluster.start(2, 2);

    private long timeMillis;

    /** A letter is stored only while its original is readable. */
    @BeforeEach
    void storeOriginals() {
        ShardEntry.Builder entry = ShardEntry.newBuilder();
        entry.addSectionsBuilder()
                .addChannelsBuilder()
                .setChannel("default:room")
                .addAllMessages(Collections.nCopies(8, body(10).build().toByteString()));
        cluster.shard().commit(entry);
        timeMillis = cluster.replica(0)
                .read(ChannelQuery.forward("default:room", 1, 1, 1 << 20))
                .messages()
                .getFirst()
                .timeMillis();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aLetterIsStoredOnceEvenIfAnotherNodeRepeatsItDaysLater() throws Exception {
        MessageBody body = body(10).setMessageId("order-1").build();
        publish(0, letter(DEAD, 1, 7, body));
        cluster.shard().passTime(Duration.ofDays(6).toMillis());
        cluster.shard().leader(cluster.node(1).id());
        publish(1, letter(DEAD, 1, 7, body));
        assertEquals(1, stored().size());

        MessageBody letter = stored().get(0);
        assertEquals(body.getPayload(), letter.getPayload());
        Map<String, String> headers = new HashMap<>(headers(letter));
        assertNotNull(headers.remove("skein-dead-letter-origin"));
        assertEquals(
                Map.of(
                        "trace", "abc",
                        "skein-dead-letter-group", "mailers",
                        "skein-dead-letter-channel", "default:room",
                        "skein-dead-letter-serial", "7",
                        "skein-dead-letter-time-ms", String.valueOf(timeMillis),
                        "skein-dead-letter-attempts", "3",
                        "skein-dead-letter-reason", "rejected",
                        "skein-dead-letter-message-id", "order-1"),
                headers);
    }

    @Test
    void anotherMessageOrGenerationIsAnotherLetter() throws Exception {
        MessageBody body = body(10).setMessageId("order-1").build();
        publish(0, letter(DEAD, 1, 7, body));
        publish(0, letter(DEAD, 1, 8, body));
        publish(0, letter(DEAD, 2, 7, body));
        assertEquals(3, stored().size());
    }

    @Test
    void aMessageThatIsTooLargeForTheChannelBecomesALetterWithoutItsPayload() throws Exception {
        publish(0, letter(DEAD, 1, 7, body(5_000).build()));
        Map<String, String> headers = headers(stored().get(0));
        assertEquals("headers,payload", headers.get("skein-dead-letter-omitted"));
        assertEquals("7", headers.get("skein-dead-letter-serial"));
        assertNull(headers.get("trace"));
    }

    @Test
    void aLetterToAMissingNamespaceFails() {
        DeadLetters.Letter letter = letter("gone:dead", 1, 7, body(10).build());
        ExecutionException failure = assertThrows(ExecutionException.class, () -> publish(0, letter));
        assertInstanceOf(ReplicationException.class, failure.getCause());
    }

    private void publish(int node, DeadLetters.Letter letter) throws Exception {
        MessagingServices messaging = cluster.node(node).messaging();
        new DeadLetterPublisher(messaging).publish(letter).get(1, TimeUnit.MINUTES);
    }

    private List<MessageBody> stored() {
        cluster.shard().settle();
        return cluster.replica(0).read(ChannelQuery.forward(DEAD, 1, 10, 1 << 20)).messages().stream()
                .map(message -> message.stored().getBody())
                .toList();
    }

    private static Map<String, String> headers(MessageBody body) {
        return body.getHeadersList().stream()
                .collect(Collectors.toMap(
                        Header::getKey, header -> header.getValue().toStringUtf8()));
    }

    private static MessageBody.Builder body(int bytes) {
        return MessageBody.newBuilder()
                .setPayload(ByteString.copyFromUtf8("x".repeat(bytes)))
                .addHeaders(Header.newBuilder().setKey("trace").setValue(ByteString.copyFromUtf8("abc")));
    }

    private DeadLetters.Letter letter(String channel, long generation, long serial, MessageBody body) {
        Duration second = Duration.ofSeconds(1);
        GroupSpec group = new GroupSpec(
                "mailers",
                generation,
                ChannelPattern.parse("default:room*"),
                GroupSpec.Start.EARLIEST,
                true,
                false,
                second,
                new GroupSpec.Retries(3, second, second, Optional.of(channel)));
        StoredMessage message =
                StoredMessage.newBuilder().setSerial(serial).setBody(body).build();
        return new DeadLetters.Letter(
                group, "default:room", new LeasedMessage(serial, timeMillis, message.toByteString()), 3, "rejected");
    }
}
