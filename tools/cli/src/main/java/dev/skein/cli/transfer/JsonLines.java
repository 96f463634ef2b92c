package dev.skein.cli.transfer;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;

/** Reads a file of {@link Line}s. */
final class JsonLines {

    private static final ObjectReader READER =
            Line.JSON.readerFor(Line.class).without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private JsonLines() {}

    /** @throws IllegalArgumentException naming the first malformed line */
    static void read(Path file, Consumer<Line> each) throws IOException {
        try (JsonParser parser = Line.JSON.createParser(Files.newInputStream(file))) {
            int number = 1;
            try {
                while (parser.nextToken() != null) {
                    number = parser.currentTokenLocation().getLineNr();
                    Line line = READER.readValue(parser);
                    Checks.check(line != null, file + ", line " + number, "null", "an object with a type");
                    each.accept(line);
                }
            } catch (JacksonException malformed) {
                String problem = malformed.getCause() instanceof IllegalArgumentException invalid
                        ? invalid.getMessage()
                        : malformed.getOriginalMessage();
                int at = Math.max(number, parser.currentTokenLocation().getLineNr());
                throw new IllegalArgumentException(
                        file + ", line " + at + ": " + Printable.escape(String.valueOf(problem)), malformed);
            }
        }
    }
}
