package dev.skein.cli.output;

import dev.skein.client.CaughtUp;
import dev.skein.client.Gap;
import dev.skein.client.Message;
import dev.skein.client.SubscriptionEvent;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How {@code subscribe} and {@code history} print messages: as text, JSON or raw bytes. */
public final class MessageFormat {

    @Option(names = "--raw", description = "Print only the payloads, byte for byte, with nothing between them.")
    private boolean raw;

    @Option(
            names = "--delimiter",
            paramLabel = "TEXT",
            description = "With --raw: print this after each payload. Escapes: \\n, \\t, \\0.")
    private @Nullable String delimiter;

    private byte[] terminator = {};

    /** Validates the options. Call it before {@link #print}. */
    public void prepare(Output output) {
        if (raw && output.json()) {
            throw new IllegalArgumentException("--raw, --json: both given (expected: one of them)");
        }
        if (delimiter == null) {
            return;
        }
        if (!raw) {
            throw new IllegalArgumentException("--delimiter: given without --raw (expected: both)");
        }
        try {
            terminator = delimiter.translateEscapes().getBytes(StandardCharsets.UTF_8);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    "--delimiter: " + delimiter + " (expected: text with escapes such as \\n or \\\\)", invalid);
        }
    }

    public void print(Output output, SubscriptionEvent event) {
        if (output.json()) {
            output.print(Json.event(event), "");
        } else if (event instanceof Message message) {
            printMessage(output, message);
        } else if (event instanceof Gap gap) {
            String line = "-- gap: serials " + gap.firstSerial() + " to " + gap.lastSerial() + " (" + gap.cause() + ")";
            if (raw) {
                output.note(line);
            } else {
                output.line(line);
            }
        } else if (event instanceof CaughtUp caughtUp && !raw) {
            output.line("-- caught up at serial " + caughtUp.position().serial());
        }
    }

    private void printMessage(Output output, Message message) {
        byte[] payload = message.payload().toByteArray();
        if (raw) {
            output.bytes(payload, terminator);
        } else {
            output.line(message.serial() + (message.ephemeral() ? "~ " : "  ") + message.time() + "  ", payload);
        }
    }
}
