package dev.skein.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class TextTest {
    private static final String EMOJI = Character.toString(0x1F600);

    @Test
    void everyTextOfAMessageRefusesHalfASurrogatePair() {
        OutgoingMessage message = OutgoingMessage.of(EMOJI);
        assertEquals(EMOJI, message.payload().utf8());
        List<Consumer<String>> fields = List.of(
                OutgoingMessage::of,
                message::withKey,
                message::withMessageId,
                message::withUser,
                text -> message.withHeader(text, ""),
                text -> message.withHeader("name", text),
                text -> Change.react(1, text));
        for (Consumer<String> field : fields) {
            field.accept(EMOJI);
            for (String half : List.of("a" + EMOJI.charAt(0), "a" + EMOJI.charAt(1) + EMOJI)) {
                String error = assertThrows(IllegalArgumentException.class, () -> field.accept(half))
                        .getMessage();
                assertTrue(error.contains("half a surrogate pair at index 1"), error);
            }
        }
    }
}
