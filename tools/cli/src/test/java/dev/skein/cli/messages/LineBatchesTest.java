package dev.skein.cli.messages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LineBatchesTest {

    private final List<String> published = new ArrayList<>();
    private final LineBatches batches = new LineBatches(this::publishNumbers);

    @Test
    void skipsBlankLinesOnceTheServerHasRefusedOne() {
        batches.accept(lines("1", " ", "2", ""));

        assertEquals(List.of("1", "2"), published);
    }

    @Test
    void namesTheRefusedLineFromTheMetadataAndCountsSkippedLines() {
        batches.accept(lines("1", ""));

        SkeinException refused = assertThrows(SkeinException.class, () -> batches.accept(lines("", "2", "oops")));

        assertEquals("INVALID_ARGUMENT: line 5: payload: no number", refused.getMessage());
    }

    private void publishNumbers(List<OutgoingMessage> batch) {
        List<String> texts = batch.stream().map(line -> line.payload().utf8()).toList();
        for (int i = 0; i < texts.size(); i++) {
            if (!texts.get(i).matches("\\d+")) {
                var facts = Map.of("message_index", "" + i, "field", "payload", "problem", "payload: no number");
                throw new SkeinException(Reason.INVALID_ARGUMENT, "any wording", RetryAdvice.NEVER, facts);
            }
        }
        published.addAll(texts);
    }

    private static List<OutgoingMessage> lines(String... texts) {
        return Stream.of(texts).map(OutgoingMessage::of).toList();
    }
}
