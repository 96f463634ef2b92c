package dev.skein.replication.shard;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BodyShapeTest {

    private static final MessageBody BODY = MessageBody.newBuilder()
            .setMessageId("id-\u00e4")
            .addHeaders(Header.newBuilder().setKey("gr\u00fc\u00df").setValue(ByteString.copyFrom(new byte[] {-1})))
            .setPayload(ByteString.copyFrom(new byte[] {-1, 0, 1}))
            .setTtlMs(1_000)
            .setKey("\u4e16\u754c")
            .build();

    @Test
    void acceptsEveryField() {
        assertTrue(BodyShape.isValid(BODY.toByteString()));
        assertTrue(BodyShape.isValid(ByteString.EMPTY));
    }

    /** Protobuf skips an unknown group, but apply's reader does not. */
    @Test
    void refusesAGroup() {
        assertFalse(BodyShape.isValid(ByteString.copyFrom(new byte[] {6 << 3 | 3, 6 << 3 | 4})));
    }

    @Test
    void protobufDecodesWhateverItAccepts() {
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = BODY.toByteArray();
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            if (BodyShape.isValid(ByteString.copyFrom(bytes))) {
                assertDoesNotThrow(() -> MessageBody.parseFrom(bytes));
            } else {
                refused++;
            }
        }
        assertTrue(refused > 1_000 && refused < 19_900, "both outcomes occur: " + refused);
    }
}
