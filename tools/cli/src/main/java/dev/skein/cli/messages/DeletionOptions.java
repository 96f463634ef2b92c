package dev.skein.cli.messages;

import dev.skein.cli.erasure.ErasureWait;
import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.options.Confirmation;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.cli.output.StandardOutput;
import dev.skein.client.BlockingClient;
import dev.skein.client.Deletion;
import dev.skein.client.DeletionResult;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What {@code delete} and {@code purge} share: their options, and the steps from the preview to the erasure. */
final class DeletionOptions {

    private static final int MESSAGES_SHOWN = 5;

    @Option(
            names = "--notice",
            paramLabel = "TEXT",
            description = "Publish this message atomically with the deletion, so that attached clients can react.")
    private @Nullable String notice;

    @Option(
            names = "--notice-header",
            paramLabel = "KEY=VALUE",
            description = "A header of the notice; may be repeated.")
    private Map<String, String> noticeHeaders = Map.of();

    @Option(names = "--dry-run", description = "Only show what would be deleted.")
    private boolean dryRun;

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private ErasureWait erasure = new ErasureWait();

    /** Returns the exit code. */
    int run(ClusterOptions cluster, Deletion selected) {
        Deletion deletion = withNotice(selected);
        Output output = cluster.output();
        try (SkeinClient client = cluster.connect()) {
            DeletionResult preview = BlockingClient.await(client.deletions().preview(deletion));
            List<String> lines = new ArrayList<>(List.of("would delete " + summary(preview)));
            lines.addAll(sample(client, preview, output.is(StandardOutput.Kind.TERMINAL)));
            if (dryRun) {
                output.print(json(preview), lines.get(0));
                lines.stream().skip(1).forEach(output::note);
                return ExitCode.OK;
            }
            confirmation.require(lines, "Delete " + count(preview) + "?");
            DeletionResult result = BlockingClient.await(client.deletions().delete(deletion.limitedTo(preview)));
            String published = result.noticeSerial().isPresent()
                    ? "; the notice has serial " + result.noticeSerial().getAsLong()
                    : "";
            output.print(json(result), "deleted " + summary(result) + published);
            return erasure.forChannel(client.erasure(), result.channel(), output);
        }
    }

    private Deletion withNotice(Deletion deletion) {
        if (notice == null) {
            Checks.check(noticeHeaders.isEmpty(), "--notice-header", "given without --notice", "both");
            return deletion;
        }
        OutgoingMessage message = OutgoingMessage.of(notice);
        for (Map.Entry<String, String> header : noticeHeaders.entrySet()) {
            message = message.withHeader(header.getKey(), header.getValue());
        }
        return deletion.withNotice(message);
    }

    /** The first messages. Payloads are shown only on a terminal, so that a job's log does not keep what is erased. */
    private static List<String> sample(SkeinClient client, DeletionResult preview, boolean withPayloads) {
        if (preview.messages() == 0) {
            return List.of();
        }
        HistoryQuery query = HistoryQuery.oldestFirst(preview.channel())
                .withFrom(preview.firstSerial())
                .withLimit(MESSAGES_SHOWN);
        try {
            List<String> lines = new ArrayList<>();
            for (Message message : client.blocking().history(query).messages()) {
                if (message.serial() <= preview.lastSerial()) {
                    lines.add("  " + message.serial() + "  " + message.time() + "  "
                            + (withPayloads
                                    ? Printable.excerpt(message.text())
                                    : message.payload().size() + " bytes"));
                }
            }
            if (preview.messages() > MESSAGES_SHOWN) {
                lines.add("  ...");
            }
            return List.copyOf(lines);
        } catch (SkeinException unreadable) {
            // Deleting does not need the permission to read.
            return List.of();
        }
    }

    private static String summary(DeletionResult result) {
        String serials = result.firstSerial() == result.lastSerial()
                ? " (serial " + result.firstSerial() + ")"
                : " (serials " + result.firstSerial() + " to " + result.lastSerial() + ")";
        return count(result) + " from " + result.channel() + (result.messages() == 0 ? "" : serials);
    }

    private static String count(DeletionResult result) {
        return result.messages() + (result.messages() == 1 ? " message" : " messages");
    }

    private Map<String, Object> json(DeletionResult result) {
        Map<String, Object> json = Json.of(
                "channel", result.channel(),
                "epoch", result.epoch(),
                "firstSerial", result.firstSerial(),
                "lastSerial", result.lastSerial(),
                "messages", result.messages(),
                "dryRun", dryRun);
        result.noticeSerial().ifPresent(serial -> json.put("noticeSerial", serial));
        return json;
    }
}
