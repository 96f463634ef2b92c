package dev.skein.cli.backup;

import dev.skein.backup.model.BackupReport;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import java.util.List;
import java.util.Map;

/** How increments are printed. */
final class Increments {

    private Increments() {}

    static Output.Table table(List<BackupReport> increments) {
        var table = new Output.Table("INCREMENT", "TIME", "NAMESPACE", "COPY", "MESSAGES", "SIZE", "ON DISK");
        for (BackupReport increment : increments) {
            for (BackupReport.Namespace namespace : increment.namespaces()) {
                table.row(
                        increment.increment(),
                        increment.time(),
                        namespace.name(),
                        kind(namespace),
                        namespace.messages(),
                        ProgressLines.size((double) namespace.messageBytes()),
                        ProgressLines.size((double) namespace.fileBytes()));
            }
        }
        return table;
    }

    static Map<String, Object> json(BackupReport increment) {
        return Json.of(
                "increment", increment.increment(),
                "time", increment.time().toString(),
                "keys", increment.keys(),
                "namespaces",
                        increment.namespaces().stream().map(Increments::json).toList());
    }

    private static Map<String, Object> json(BackupReport.Namespace namespace) {
        return Json.of(
                "name", namespace.name(),
                "epoch", namespace.epoch(),
                "shards", namespace.shards(),
                "fullShards", namespace.fullShards(),
                "messages", namespace.messages(),
                "messageBytes", namespace.messageBytes(),
                "fileBytes", namespace.fileBytes());
    }

    private static String kind(BackupReport.Namespace namespace) {
        int full = namespace.fullShards();
        if (full == 0) {
            return "incremental";
        }
        return full == namespace.shards() ? "full" : full + " of " + namespace.shards() + " shards full";
    }
}
