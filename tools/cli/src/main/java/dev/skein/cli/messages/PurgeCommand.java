package dev.skein.cli.messages;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.client.Deletion;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import java.time.Clock;
import java.time.ZoneId;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes a channel's messages from its beginning. */
@Command(
        name = "purge",
        description = "Deletes all messages of a channel, or the older ones. The next serial continues.")
public final class PurgeCommand implements Callable<Integer> {

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(
            index = "0",
            paramLabel = "CHANNEL",
            description = "namespace:name, or a name in the namespace default.")
    private String channel = "";

    @Option(
            names = "--before",
            paramLabel = "SERIAL|TIME",
            description =
                    "Only messages before this serial, or before a time such as '30d ago' or 2026-01-31T10:00:00Z.")
    private @Nullable String before;

    @Mixin
    private DeletionOptions options = new DeletionOptions();

    @Override
    public Integer call() {
        return options.run(cluster, deletion());
    }

    private Deletion deletion() {
        if (before == null) {
            return Deletion.purge(channel);
        }
        String text = before.strip();
        if (!text.matches("-?\\d+")) {
            return Deletion.purgeBefore(channel, Times.parse("--before", text, Clock.system(ZoneId.systemDefault())));
        }
        Checks.check(
                text.matches("0*[1-9]\\d{0,17}"), "--before", Printable.excerpt(text), "a serial from 1, or a time");
        return Deletion.purgeBefore(channel, Long.parseLong(text));
    }
}
