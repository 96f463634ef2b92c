package dev.skein.replication.shard.channel;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ChannelHeadTest {

    /** A reader may store the head while the apply thread is in the middle of the next batch. */
    @Test
    void theRowStaysAsItWasWrittenWhileTheNextBlockGrows() {
        ChannelHead head = new ChannelHead("chat:room");
        addMessage(head, 7);
        head.written();
        byte[] written = head.value();

        addMessage(head, 8);
        head.closeBlock();
        addMessage(head, 9);

        assertArrayEquals(written, head.value());
    }

    private static void addMessage(ChannelHead head, long index) {
        long serial = ++head.lastSerial;
        head.open.add(new Run(serial, index, 1_000, 1, 100, List.of(new Slice(0, 0, 1, serial))));
    }
}
