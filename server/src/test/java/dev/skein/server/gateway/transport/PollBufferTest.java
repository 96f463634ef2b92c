package dev.skein.server.gateway.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PollBufferTest {

    private final PollBuffer buffer = new PollBuffer();

    @BeforeEach
    void fill() {
        List.of("abc", "d", "efgh").forEach(part -> buffer.add(part.getBytes(UTF_8)));
    }

    @Test
    void itContinuesFromEveryPosition() {
        for (int position = 0; position <= 8; position++) {
            assertTrue(buffer.acknowledge(position));
            assertEquals(8 - position, buffer.size());
            assertEquals(
                    "abcdefgh".substring(position, Math.min(8, position + 3)),
                    buffer.peek(3).toStringUtf8());
        }
    }

    @Test
    void aPositionThatIsGoneOrAheadChangesNothing() {
        buffer.acknowledge(5);

        assertFalse(buffer.acknowledge(4) || buffer.acknowledge(9) || buffer.acknowledge(-1));
        assertEquals("fgh", buffer.peek(100).toStringUtf8());
    }
}
