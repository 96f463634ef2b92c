package dev.skein.cli.messages;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.Header;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Payload;
import dev.skein.client.PublishOptions;
import dev.skein.client.Reason;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.core.Limits;
import dev.skein.core.text.Durations;
import dev.skein.core.text.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Publishes texts, or the lines of standard input. */
@Command(name = "publish", description = "Publishes messages and prints their receipts.")
public final class PublishCommand implements Callable<Integer> {

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(
            index = "0",
            paramLabel = "CHANNEL",
            description = "namespace:name, or a name in the namespace default.")
    private String channel = "";

    @Parameters(
            index = "1..*",
            paramLabel = "TEXT",
            description = "One message each. Without TEXT or --file, each line of standard input is a message.")
    private List<String> texts = List.of();

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Publish the exact bytes of this file as one message; - is standard input.")
    private @Nullable Path file;

    @Option(names = "--header", paramLabel = "KEY=VALUE", description = "A header of every message; may be repeated.")
    private Map<String, String> headers = Map.of();

    @Option(
            names = "--message-id",
            paramLabel = "ID",
            description = "Idempotency key of a single message: publishing it again stores nothing.")
    private @Nullable String messageId;

    @Option(names = "--ttl", paramLabel = "DURATION", description = "Time to live of the messages.")
    private @Nullable String ttl;

    @Option(
            names = "--message-key",
            paramLabel = "KEY",
            description = "Key of the messages. A namespace may keep only the latest message per key and channel.")
    private @Nullable String messageKey;

    @Option(names = "--atomic", description = "Store all messages or none.")
    private boolean atomic;

    @Option(
            names = "--ephemeral",
            description = "Deliver to current subscribers only; erased from disk within 10 minutes.")
    private boolean ephemeral;

    @Option(
            names = "--expected-last-serial",
            paramLabel = "N",
            description = "Publish only if this is the channel's last serial.")
    private @Nullable Long expectedLastSerial;

    private long published;

    @Override
    public Integer call() throws IOException {
        if (file != null && !texts.isEmpty()) {
            throw new IllegalArgumentException("TEXT, --file: both given (expected: one of them)");
        }
        Output output = cluster.output();
        // Validates the options before the input is awaited.
        OutgoingMessage template = template();
        try (SkeinClient client = cluster.connect()) {
            Consumer<List<OutgoingMessage>> send = batch -> send(client, output, batch);
            PublishBatcher batcher =
                    new PublishBatcher(atomic, file == null && texts.isEmpty() ? new LineBatches(send) : send);
            if (file != null) {
                batcher.add(withPayload(template, readFile(file)));
            } else if (texts.isEmpty()) {
                addLines(batcher, template);
            } else {
                checkMessageId(texts.size());
                for (String text : texts) {
                    batcher.add(withPayload(template, text.getBytes(StandardCharsets.UTF_8)));
                }
            }
            batcher.flush();
        } catch (IOException | RuntimeException failure) {
            if (published > 0) {
                output.note("skein: stopped early; messages acknowledged: " + published);
            }
            throw failure;
        }
        return 0;
    }

    private static byte[] readFile(Path file) throws IOException {
        if (file.toString().equals("-")) {
            return TextFiles.readBytes(System.in, "standard input", Limits.MESSAGE_BYTES_CEILING);
        }
        try (InputStream in = TextFiles.open(file)) {
            return TextFiles.readBytes(in, file.toString(), Limits.MESSAGE_BYTES_CEILING);
        }
    }

    /** A batch never waits for input, unless the whole input has to be checked first. */
    private void addLines(PublishBatcher batcher, OutgoingMessage template) throws IOException {
        LineReader lines = new LineReader(System.in, Limits.MESSAGE_BYTES_CEILING);
        long messages = 0;
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
            OutgoingMessage message = withPayload(template, line);
            if (messageId != null && (lines.number() > 1 || lines.hasBufferedLine()) && LineBatches.isBlank(message)) {
                continue;
            }
            checkMessageId(++messages);
            batcher.add(message);
            if (!atomic && messageId == null && !lines.hasBufferedLine()) {
                batcher.flush();
            }
        }
    }

    private void checkMessageId(long messages) {
        if (messageId != null && messages > 1) {
            throw new IllegalArgumentException("--message-id: several messages (expected: one)");
        }
    }

    private void send(SkeinClient client, Output output, List<OutgoingMessage> messages) {
        // Each later batch must follow the one before it directly.
        OptionalLong expected = expectedLastSerial == null
                ? OptionalLong.empty()
                : OptionalLong.of(expectedLastSerial + (ephemeral ? 0 : published));
        PublishOptions options = new PublishOptions(atomic, ephemeral, expected, Optional.empty());
        List<Receipt> receipts;
        try {
            receipts = client.blocking().publish(channel, messages, options);
        } catch (SkeinException refused) {
            if (refused.reason() != Reason.BATCH_TOO_LARGE
                    || refused.outcomeUnknown()
                    || atomic
                    || messages.size() == 1) {
                throw refused;
            }
            // A namespace may limit how many messages a user sends at once.
            messages.forEach(message -> send(client, output, List.of(message)));
            return;
        }
        published += receipts.size();
        for (Receipt receipt : receipts) {
            output.print(
                    Json.receipt(receipt),
                    "serial " + receipt.serial() + (receipt.duplicate() ? " (was published before)" : ""));
        }
    }

    private static OutgoingMessage withPayload(OutgoingMessage template, byte[] payload) {
        return new OutgoingMessage(
                Payload.of(payload),
                template.headers(),
                template.messageId(),
                template.timeToLive(),
                template.key(),
                template.change(),
                template.user(),
                template.thread(),
                template.mentions(),
                template.time());
    }

    private OutgoingMessage template() {
        OutgoingMessage message = OutgoingMessage.of("");
        for (Map.Entry<String, String> header : headers.entrySet()) {
            message = message.withHeader(Header.of(header.getKey(), header.getValue()));
        }
        if (messageId != null) {
            message = message.withMessageId(messageId);
        }
        if (messageKey != null) {
            message = message.withKey(messageKey);
        }
        return ttl == null ? message : message.withTimeToLive(Durations.parse("--ttl", ttl));
    }
}
