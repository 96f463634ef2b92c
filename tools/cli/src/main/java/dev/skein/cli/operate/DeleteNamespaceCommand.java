package dev.skein.cli.operate;

import dev.skein.cli.erasure.ErasureWait;
import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.options.Confirmation;
import dev.skein.cli.output.Json;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.NamespaceContents;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes a namespace after showing what it holds. */
@Command(name = "delete", description = "Deletes a namespace and all its messages. The name can be used again.")
final class DeleteNamespaceCommand implements Callable<Integer> {

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private ErasureWait erasure = new ErasureWait();

    @Parameters(paramLabel = "NAME", description = "The namespace.")
    private String name = "";

    @Option(names = "--dry-run", description = "Only show what would be deleted.")
    private boolean dryRun;

    @Override
    public Integer call() {
        try (SkeinClient client = cluster.connect()) {
            NamespaceContents contents = BlockingClient.await(client.admin().previewDeleteNamespace(name));
            if (dryRun) {
                cluster.output().print(json(contents), preview(contents));
                return 0;
            }
            confirmation.require(List.of(preview(contents)), "Delete namespace " + name + "?");
            BlockingClient.await(
                    client.admin().deleteNamespace(name, contents.namespace().epoch()));
            cluster.output().print(json(contents), "deleted namespace " + name);
            return erasure.forNamespace(client.erasure(), name, cluster.output());
        }
    }

    private String preview(NamespaceContents contents) {
        int shards = contents.namespace().spec().shards();
        String counts = contents.shardsNotCounted() == 0
                ? "up to " + contents.messages() + " messages in " + contents.channels() + " channels"
                : contents.messages() + " messages in " + contents.channels() + " channels counted so far; "
                        + contents.shardsNotCounted() + " of " + shards + " shards were not fully counted";
        return "namespace " + name + (contents.namespace().restoring() ? " (being restored): " : ": ") + counts;
    }

    private Map<String, Object> json(NamespaceContents contents) {
        return Json.of(
                "namespace",
                name,
                "epoch",
                contents.namespace().epoch(),
                "channels",
                contents.channels(),
                "messages",
                contents.messages(),
                "shardsNotCounted",
                contents.shardsNotCounted(),
                "deleted",
                !dryRun);
    }
}
