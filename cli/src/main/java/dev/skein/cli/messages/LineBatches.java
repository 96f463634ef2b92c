package dev.skein.cli.messages;

import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinException;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Publishes consecutive batches of input lines, and names the line in a refusal. A blank line is a message, unless the
 * namespace requires JSON. A publisher may not read a namespace's options, so the first refusal tells. Not thread-safe.
 */
final class LineBatches implements Consumer<List<OutgoingMessage>> {

    private static final Pattern REFUSAL = Pattern.compile("(?:channels\\[0]\\.)?messages\\[(\\d+)][. ]?(.*)");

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
            Matcher named = REFUSAL.matcher(String.valueOf(refused.getMessage()));
            if (refused.outcomeUnknown() || !named.find()) {
                throw refused;
            }
            int index = sent.get(Integer.parseInt(named.group(1)));
            if (!isBlank(lines.get(index)) || !named.group(2).startsWith("payload")) {
                // The server counts lines within the payload, which has only one.
                String text =
                        "line " + (firstLine + index) + ": " + named.group(2).replace("at line 1, ", "at ");
                throw new SkeinException(refused.reason(), text, refused.advice(), refused.metadata());
            }
            skipsBlank = true;
            accept(lines);
        }
    }

    static boolean isBlank(OutgoingMessage line) {
        return line.payload().utf8().isBlank();
    }
}
