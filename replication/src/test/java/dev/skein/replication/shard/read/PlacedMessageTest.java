package dev.skein.replication.shard.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.StoredMessage;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PlacedMessageTest {
    @Test
    void encodesTheSameBytesAsGeneratedCode() {
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            StoredMessage stored = StoredMessage.newBuilder()
                    .setSerial(number(random))
                    .setShardSerial(number(random))
                    .setTimeMs(number(random))
                    .setEphemeral(random.nextBoolean())
                    .setProducer(ByteString.copyFrom(new byte[16 * random.nextInt(2)]))
                    .setSequence(number(random))
                    .setBody(MessageBody.newBuilder().setPayload(ByteString.copyFromUtf8("x".repeat(i * 10))))
                    .build();
            PlacedMessage placed = new PlacedMessage(
                    stored.getSerial(),
                    stored.getShardSerial(),
                    stored.getTimeMs(),
                    stored.getEphemeral(),
                    stored.getProducer(),
                    stored.getSequence(),
                    stored.getBody().toByteString());

            assertEquals(stored.toByteString(), placed.encode().encoded());
        }
    }

    private static long number(Random random) {
        return random.nextLong() >>> random.nextInt(Long.SIZE);
    }
}
