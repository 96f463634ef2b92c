package dev.skein.cli.messages;

import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinException;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Publishes consecutive batches of input lines, and names the line in a refusal. A blank line is a message, unless the
 * namespace requires JSON. A publisher may not read a namespace's options, so the first refusal tells. Not thread-safe.
 */
final class LineBatches implements Consumer<List<OutgoingMessage>> {

    private final Consumer<List<OutgoingMessage>> publish;
    private long firstLine = 1;
    private boolean skipsBlank;

    LineBatches(Consumer<List<OutgoingMessage>> publish) {
        this.publish = publish;
    }

    @Override
    public void accept(List<OutgoingMessage> lines) {
        List<Integer> sent = IntStream.range(0, lines.size())
                .filter(i -> !skipsBlank || !isBlank(lines.get(i)))
                .boxed()
                .toList();
        try {
            if (!sent.isEmpty()) {
                publish.accept(sent.stream().map(lines::get).toList());
            }
            firstLine += lines.size();
        } catch (SkeinException refused) {
            Map<String, String> facts = refused.metadata();
            String place = facts.get(Errors.MESSAGE_INDEX);
            if (refused.outcomeUnknown() || place == null) {
                throw refused;
            }
            int index = sent.get(Integer.parseInt(place));
            if (!isBlank(lines.get(index)) || !"payload".equals(facts.get(Errors.FIELD))) {
                // The server counts lines within the payload, which has only one.
                String problem = facts.getOrDefault(Errors.PROBLEM, "refused").replace("at line 1, ", "at ");
                String text = "line " + (firstLine + index) + ": " + problem;
                throw new SkeinException(refused.reason(), text, refused.advice(), facts);
            }
            skipsBlank = true;
            accept(lines);
        }
    }

    static boolean isBlank(OutgoingMessage line) {
        return line.payload().utf8().isBlank();
    }
}
