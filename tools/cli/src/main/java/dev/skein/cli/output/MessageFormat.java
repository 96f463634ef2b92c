package dev.skein.cli.output;

import dev.skein.client.Author;
import dev.skein.client.CaughtUp;
import dev.skein.client.Change;
import dev.skein.client.Delivery;
import dev.skein.client.FoldedMessage;
import dev.skein.client.Gap;
import dev.skein.client.Message;
import dev.skein.client.PatternGap;
import dev.skein.client.SubscriptionEvent;
import dev.skein.core.text.Printable;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How {@code subscribe}, {@code consume} and {@code history} print messages: as text, JSON or raw bytes. */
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
            printMessage(output, "", message);
        } else if (event instanceof Gap gap) {
            String line = "-- gap: serials " + gap.firstSerial() + " to " + gap.lastSerial() + " (" + gap.cause() + ")";
            printGap(output, line);
        } else if (event instanceof CaughtUp caughtUp && !raw) {
            output.line("-- caught up at serial " + caughtUp.position().serial());
        }
    }

    /** Prints a message of a pattern. As text, its channel comes first. */
    public void printWithChannel(Output output, Message message) {
        if (output.json()) {
            output.print(Json.message(message), "");
        } else {
            printMessage(output, message.channel() + "  ", message);
        }
    }

    /** Prints a message of a group. As JSON, it has its delivery count. */
    public void print(Output output, Delivery delivery) {
        if (output.json()) {
            Map<String, Object> json = Json.message(delivery.message());
            json.put("deliveryCount", delivery.deliveryCount());
            output.print(json, "");
        } else {
            printWithChannel(output, delivery.message());
        }
    }

    public void print(Output output, PatternGap gap) {
        if (output.json()) {
            Map<String, Object> json = gap.range()
                    .map(Json::gap)
                    .orElseGet(() -> Json.of(
                            "type", "gap", "channel", null, "cause", gap.cause().name()));
            json.putAll(Json.of("shard", gap.shard(), "messages", gap.messages()));
            output.print(json, "");
            return;
        }
        String what = gap.range()
                .map(range -> "serials " + range.firstSerial() + " to " + range.lastSerial() + " of " + range.channel())
                .orElse((gap.messages() > 0 ? "up to " + gap.messages() + " " : "") + "messages of shard "
                        + gap.shard());
        printGap(output, "-- gap: " + what + " (" + gap.cause() + ")");
    }

    public void printCaughtUp(Output output, String pattern) {
        if (!raw) {
            output.print(Json.of("type", "caughtUp", "pattern", pattern), "-- caught up");
        }
    }

    private void printGap(Output output, String line) {
        if (raw) {
            output.note(line);
        } else {
            output.line(line);
        }
    }

    private void printMessage(Output output, String prefix, Message message) {
        byte[] payload = message.payload().toByteArray();
        if (raw) {
            output.bytes(payload, terminator);
        } else {
            output.line(
                    prefix + message.serial() + (message.ephemeral() ? "~ " : "  ") + message.time() + "  "
                            + message.change()
                                    .map(change -> label(change, author(message)))
                                    .orElse(""),
                    payload);
        }
    }

    private static String label(Change change, String author) {
        if (change.room().isPresent()) {
            String by = author.isEmpty() ? "" : " by " + Printable.escape(author);
            return "[room " + RoomChangeFormat.text(change.room().get()) + by + "]";
        }
        return "["
                + (change.kind().name().toLowerCase(Locale.ROOT) + " " + change.target() + " "
                                + Printable.escape(change.reaction()))
                        .strip()
                + "] ";
    }

    /** Prints a message with its changes applied. */
    public void printFolded(Output output, FoldedMessage folded) {
        if (output.json()) {
            output.print(json(folded), "");
            return;
        }
        printMessage(output, "", whole(folded));
        String author = author(folded.message());
        folded.editor()
                .filter(editor -> !raw && !editor.equals(author))
                .ifPresent(editor ->
                        output.line("   edited by: " + (editor.isEmpty() ? "(a service)" : Printable.escape(editor))));
        if (!raw && !folded.reactions().isEmpty()) {
            output.line("   reactions: " + Printable.escape(reactions(folded).toString()));
        }
    }

    /** A message with its changes applied. */
    public static Map<String, Object> json(FoldedMessage folded) {
        Map<String, Object> json = Json.message(whole(folded));
        json.putAll(Json.of(
                "version", folded.version(),
                "edited", folded.edited().map(Instant::toString).orElse(null),
                "editor", folded.editor().orElse(null),
                "reactions", reactions(folded)));
        folded.replies().ifPresent(replies -> json.put("replies", replies.count()));
        return json;
    }

    private static Message whole(FoldedMessage folded) {
        Message message = folded.message();
        return new Message(
                message.channel(),
                message.position(),
                message.shardSerial(),
                message.time(),
                false,
                message.messageId(),
                message.producer(),
                message.producerSequence(),
                message.headers(),
                folded.payload(),
                message.key(),
                Optional.empty(),
                message.author(),
                message.thread(),
                message.mentions(),
                message.imported());
    }

    private static Map<String, Long> reactions(FoldedMessage folded) {
        Map<String, Long> reactions = new LinkedHashMap<>();
        folded.reactions().forEach(total -> reactions.put(total.reaction(), total.count()));
        return reactions;
    }

    private static String author(Message message) {
        return message.author().map(Author::user).orElse("");
    }
}
