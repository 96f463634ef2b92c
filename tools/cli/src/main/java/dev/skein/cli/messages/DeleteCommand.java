package dev.skein.cli.messages;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.client.Deletion;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes one message or a range of messages. */
@Command(name = "delete", description = "Deletes messages from a channel. Readers get a gap; serials never change.")
public final class DeleteCommand implements Callable<Integer> {

    private static final Pattern SERIALS = Pattern.compile("(\\d{1,18})(?:(?:-|\\.\\.)(\\d{1,18}))?");

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(
            index = "0",
            paramLabel = "CHANNEL",
            description = "namespace:name, or a name in the namespace default.")
    private String channel = "";

    @Option(
            names = "--serial",
            required = true,
            paramLabel = "N[-M]",
            description = "The message's serial, or a range such as 10-20, which includes both ends.")
    private String serials = "";

    @Mixin
    private DeletionOptions options = new DeletionOptions();

    @Override
    public Integer call() {
        return options.run(cluster, deletion());
    }

    private Deletion deletion() {
        Matcher range = SERIALS.matcher(serials.strip());
        String shown = Printable.excerpt(serials);
        Checks.check(range.matches(), "--serial", shown, "a serial, or a range such as 10-20");
        long first = Long.parseLong(range.group(1));
        long last = range.group(2) == null ? first : Long.parseLong(range.group(2));
        Checks.check(first >= 1 && first <= last, "--serial", shown, "serials from 1, the lower one first");
        return Deletion.of(channel, first, last);
    }
}
