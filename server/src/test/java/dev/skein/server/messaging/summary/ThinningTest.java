package dev.skein.server.messaging.summary;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.replication.TailMessage;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThinningTest {

    @ParameterizedTest
    @CsvSource({"250, 50", "5000, 10"})
    void typingOfACrowdIsThinnedMoreWhenSummariesAreRare(long intervalMillis, long passing) {
        Thinning thinning = new Thinning(() -> intervalMillis);

        assertEquals(
                passing,
                LongStream.range(0, 1_000)
                        .mapToObj(i -> typing("u" + i, 60_000 + 10 * i))
                        .filter(thinning)
                        .count());
    }

    private static TailMessage typing(String user, long millis) {
        StoredMessage message = StoredMessage.newBuilder()
                .setEphemeral(true)
                .setBody(MessageBody.newBuilder().setUser(user))
                .build();
        return new TailMessage(0, millis, true, message.toByteString(), Long.MAX_VALUE);
    }
}
