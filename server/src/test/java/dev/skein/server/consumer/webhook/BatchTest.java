package dev.skein.server.consumer.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.client.v1.Delivery;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.Header;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BatchTest {
    private static final ConsumerGroup GROUP = ConsumerGroup.newBuilder()
            .setSpec(GroupSpec.newBuilder().setName("push"))
            .setGeneration(1)
            .build();
    private static final ByteString BINARY = ByteString.copyFrom(new byte[] {(byte) 0xff, 0});

    @Test
    void encodesTextBinaryAndGaps() {
        Delivery.Builder text = message("chat:a", 1);
        text.getMessageBuilder()
                .getBodyBuilder()
                .setMessageId("m1")
                .setKey("k")
                .setPayload(ByteString.copyFromUtf8("\"grüße\"\n"))
                .addHeaders(Header.newBuilder().setKey("h").setValue(ByteString.copyFromUtf8("v")));
        Delivery.Builder binary = message("chat:a", 2);
        binary.getMessageBuilder()
                .getBodyBuilder()
                .setPayload(BINARY)
                .addHeaders(Header.newBuilder().setKey("h").setValue(BINARY));
        Delivery.Builder gap = Delivery.newBuilder().setChannel("chat:b");
        gap.getGapBuilder().setFirstSerial(3).setLastSerial(9).setCause(GapCause.GAP_CAUSE_RETENTION);

        Batch batch = batch(GROUP, 7, text, binary, gap);

        assertEquals("""
                {"type":"skein.messages","timestamp":"1970-01-01T00:00:02Z","data":{"group":"push","messages":[
                {"type":"message","id":"ID","channel":"chat:a","epoch":7,"epochString":"7","serial":1,"shardSerial":0,
                "time":"1970-01-01T00:00:01Z","messageId":"m1","key":"k","headers":{"h":"v"},"text":"\\"grüße\\"\\n"},
                {"type":"message","id":"ID","channel":"chat:a","epoch":7,"epochString":"7","serial":2,"shardSerial":0,
                "time":"1970-01-01T00:00:02Z","messageId":null,"headers":{"h":null},
                "headerList":[{"key":"h","text":null,"base64":"/wA="}],"text":null,"base64":"/wA="},
                {"type":"gap","id":"ID","channel":"chat:b","epoch":7,"epochString":"7","firstSerial":3,"lastSerial":9,
                "cause":"RETENTION"}]}}
                """.replace("\n", ""), new String(batch.body(), UTF_8).replaceAll("msg_[0-9a-f]{32}", "ID"));
    }

    @Test
    void aRedeliveryHasTheSameIdAndBody() {
        Batch first = batch(GROUP, 7, message("chat:a", 1));
        Batch again = batch(GROUP, 7, message("chat:a", 1).setId(99).setDeliveryCount(5));

        assertEquals(first.id(), again.id());
        assertEquals(new String(first.body(), UTF_8), new String(again.body(), UTF_8));
        assertTrue(new String(first.body(), UTF_8).contains(first.id()));
    }

    @Test
    void otherMessagesAndAResetGiveOtherIds() {
        List<String> ids = List.of(
                batch(GROUP, 7, message("chat:a", 1)).id(),
                batch(GROUP, 7, message("chat:a", 2)).id(),
                batch(GROUP, 7, message("chat:b", 1)).id(),
                batch(GROUP, 8, message("chat:a", 1)).id(),
                batch(GROUP, 7, message("chat:a", 1), message("chat:a", 2)).id(),
                batch(GROUP, 7, message("chat:a", 1), message("chat:b", 1)).id(),
                batch(GROUP.toBuilder().setGeneration(2).build(), 7, message("chat:a", 1))
                        .id());

        assertEquals(ids.size(), Set.copyOf(ids).size());
    }

    private static Delivery.Builder message(String channel, long serial) {
        Delivery.Builder delivery = Delivery.newBuilder().setChannel(channel);
        delivery.getMessageBuilder().setSerial(serial).setTimeMs(1_000 * serial);
        return delivery;
    }

    private static Batch batch(ConsumerGroup group, long epoch, Delivery.Builder... deliveries) {
        return new Batch(
                group,
                List.of(deliveries).stream()
                        .map(delivery -> new Leased(epoch, delivery.build()))
                        .toList(),
                0);
    }
}
