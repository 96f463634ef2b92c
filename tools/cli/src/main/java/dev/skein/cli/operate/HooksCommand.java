package dev.skein.cli.operate;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.options.CommandGroup;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.RequiredHook;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists and removes the hooks that the cluster requires. */
@Command(
        name = "hooks",
        description = "Lists and removes the hooks that the cluster requires.",
        synopsisSubcommandLabel = "COMMAND")
public final class HooksCommand extends CommandGroup {

    @Command(name = "list", description = "Prints the hooks without which a node refuses users.")
    void list(@Mixin ClusterOptions cluster) {
        try (SkeinClient client = cluster.connect()) {
            List<RequiredHook> hooks = BlockingClient.await(client.admin().requiredHooks());
            var table = new Output.Table("EVENT", "CHANNELS");
            hooks.forEach(hook -> table.row(hook.event(), hook.channels()));
            cluster.output()
                    .print(
                            Json.of(
                                    "hooks",
                                    hooks.stream().map(HooksCommand::json).toList()),
                            table);
        }
    }

    @Command(
            name = "remove",
            description = "Lets nodes serve users without a hook. Nodes that have it keep asking it until you restart"
                    + " them without it.")
    void remove(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "EVENT", description = "subscribe or publish.") String event,
            @Parameters(paramLabel = "PATTERN", description = "The channels, as list prints them.") String channels) {
        try (SkeinClient client = cluster.connect()) {
            RequiredHook hook = new RequiredHook(event, channels);
            BlockingClient.await(client.admin().removeHook(hook));
            cluster.output()
                    .print(
                            Json.of("removed", json(hook)),
                            "the " + event + " hook for " + channels
                                    + " is no longer required; restart the nodes without it");
        }
    }

    private static Map<String, Object> json(RequiredHook hook) {
        return Json.of("event", hook.event(), "channels", hook.channels());
    }
}
