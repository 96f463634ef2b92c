package dev.skein.server.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.Deliveries;
import dev.skein.proto.client.v1.Delivery;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.GroupGap;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.LeasedMessage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeliveryBatchTest {
    @Test
    void aFrameHasConsecutiveIdsAndOnlyTheFirstMessageOfALeaseIsARedelivery() {
        HistoryGap gap = HistoryGap.newBuilder()
                .setFirstSerial(3)
                .setLastSerial(8)
                .setCause(GapCause.GAP_CAUSE_RETENTION)
                .build();
        List<Lease> leases = List.of(
                lease(9, 3, message(1, 10), message(2, 200)),
                new Lease(2, "", 9, 1, List.of(), Optional.of(gap), 0, false));

        Deliveries expected = Deliveries.newBuilder()
                .setEpoch(9)
                .addDeliveries(delivery(127, 3).setChannel("chat:é").setMessage(message(1, 10)))
                .addDeliveries(delivery(128, 1).setChannel("chat:é").setMessage(message(2, 200)))
                .addDeliveries(delivery(129, 1)
                        .setGap(GroupGap.newBuilder()
                                .setFirstSerial(3)
                                .setLastSerial(8)
                                .setCause(gap.getCause())
                                .setShard(5)))
                .build();
        assertEquals(
                List.of(expected),
                DeliveryBatch.of(5, 127, leases, DeliveryBatch.BYTES_MAX).stream()
                        .map(DeliveryBatch::toProto)
                        .toList());
    }

    @Test
    void largeMessagesAndAnotherEpochBeginANewFrame() {
        StoredMessage large = message(1, 300 << 10);
        List<Lease> leases = List.of(lease(9, 1, large, large, large), lease(10, 1, message(1, 1)));

        assertEquals(
                List.of(2, 1, 1),
                DeliveryBatch.of(0, 1, leases, DeliveryBatch.BYTES_MAX).stream()
                        .map(batch -> batch.toProto().getDeliveriesCount())
                        .toList());
    }

    private static Delivery.Builder delivery(long id, int count) {
        return Delivery.newBuilder().setId(id).setDeliveryCount(count);
    }

    private static Lease lease(long epoch, int deliveryCount, StoredMessage... messages) {
        List<LeasedMessage> leased = Stream.of(messages)
                .map(message -> new LeasedMessage(message.getSerial(), 0, message.toByteString()))
                .toList();
        return new Lease(1, "chat:é", epoch, deliveryCount, leased, Optional.empty(), 0, false);
    }

    private static StoredMessage message(long serial, int bytes) {
        return StoredMessage.newBuilder()
                .setSerial(serial)
                .setBody(MessageBody.newBuilder().setPayload(ByteString.copyFrom(new byte[bytes])))
                .build();
    }
}
