package dev.skein.server.gateway.protocol;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.replication.TailMessage;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PushesTest {

    @Test
    @SuppressWarnings("ReferenceEquality") // the same array shows the reuse
    void ephemeralMessagesWithOneSerialAreNotEncodedAgainForEachViewer() {
        Pushes pushes = new Pushes(Codecs.JSON);
        List<TailMessage> typing =
                IntStream.range(0, 20).mapToObj(PushesTest::ephemeral).toList();
        List<byte[]> first =
                typing.stream().map(each -> pushes.whole("room", 1, each)).toList();

        long reused = IntStream.range(0, 20)
                .filter(i -> pushes.whole("room", 1, typing.get(i)) == first.get(i))
                .count();

        // Two of them may share a place in the cache by chance.
        assertTrue(reused >= 10, reused + " reused");
    }

    private static TailMessage ephemeral(int number) {
        StoredMessage message = StoredMessage.newBuilder()
                .setSerial(7)
                .setEphemeral(true)
                .setBody(MessageBody.newBuilder().setPayload(ByteString.copyFromUtf8("" + number)))
                .build();
        return new TailMessage(7, 0, true, message.toByteString(), Long.MAX_VALUE);
    }
}
