package dev.skein.server.messaging.room;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.loopback.ManualLoop;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RoomListWatchTest {

    @Test
    void aBacklogDelaysNeitherSentRoomsNorTheNewestChangeAndStillAdvances() {
        RoomListWatch watch = new RoomListWatch(50, new ManualLoop(), null);
        IntStream.range(0, 7_000).forEach(i -> watch.changed("c:eve" + i));
        watch.changed("c:friend");

        List<String> taken = watch.takeChanged(channel -> channel.startsWith("c:eve30"));

        assertTrue(taken.containsAll(List.of("c:friend", "c:eve3000", "c:eve0")), taken::toString);
    }
}
