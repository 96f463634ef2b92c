package dev.skein.cli.recovery;

import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.recovery.RecoveryReport;
import dev.skein.client.recovery.RecoveryReport.Group;
import dev.skein.client.recovery.RecoveryReport.Placement;
import dev.skein.client.recovery.RecoveryReport.Replica;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A recovery's report as text and as JSON. */
record ReportFormat(RecoveryReport report, boolean dryRun) {

    void print(Output output) {
        if (output.json()) {
            output.print(json(), "");
        } else {
            lines().forEach(output::line);
        }
    }

    List<String> lines() {
        if (report.changesNothing()) {
            return List.of("nothing to recover: no node is lost, and every group has a quorum");
        }
        List<String> lines = new ArrayList<>();
        lines.add("lost nodes: " + (report.lostNodes().isEmpty() ? "none" : String.join(", ", report.lostNodes())));
        lines.add("surviving nodes: " + String.join(", ", report.survivingNodes()));
        if (report.control().isPresent() || !report.shards().isEmpty()) {
            Output.Table table =
                    new Output.Table("GROUP", "SOURCE", "SURVIVORS (LAST INDEX)", "UNCONFIRMED", "MAY BE LOST");
            report.control().ifPresent(control -> row(table, "control", control));
            report.shards().forEach(shard -> row(table, shard.namespace() + "/" + shard.shard(), shard));
            lines.addAll(table.lines());
        }
        report.namespaces().forEach(namespace -> lines.add(text(namespace)));
        report.notes().forEach(note -> lines.add("Note: " + note + "."));
        lines.add(summary());
        return List.copyOf(lines);
    }

    private static void row(Output.Table table, String name, Group group) {
        String survivors = group.replicas().stream()
                .map(replica ->
                        replica.node() + (replica.voter() ? " voter (" : " learner (") + replica.lastIndex() + ")")
                .collect(Collectors.joining(", "));
        table.row(
                name,
                group.source(),
                survivors.isEmpty() ? "none" : survivors,
                group.unconfirmedEntries(),
                loss(group));
    }

    private static String loss(Group group) {
        if (group.replicas().isEmpty()) {
            return "everything";
        }
        Replica source = group.replicas().get(0);
        String newer =
                "writes after " + group.lastEntry().map(Instant::toString).orElse("entry " + source.lastIndex());
        return source.entriesMissing() == 0 ? newer : newer + ", and " + source.entriesMissing() + " older entries";
    }

    private static String text(Placement placed) {
        if (placed.closed()) {
            return "namespace " + placed.namespace() + ": no survivor in its regions; closed to clients, delete it";
        }
        return "namespace " + placed.namespace() + ": home " + placed.homeRegion() + ", voters " + placed.voters()
                + (placed.belowGoal() ? ", below its survival goal until nodes are added" : "");
    }

    private String summary() {
        String counts = dryRun
                ? "shards to recover: " + (report.shards().size() + report.shardsLeft())
                : "shards recovered: " + report.shards().size() + ", left: " + report.shardsLeft();
        return counts + ", intact: " + report.shardsIntact();
    }

    private Map<String, Object> json() {
        return Json.of(
                "dryRun",
                dryRun,
                "lostNodes",
                report.lostNodes(),
                "survivingNodes",
                report.survivingNodes(),
                "control",
                report.control().map(ReportFormat::json).orElse(Map.of()),
                "shards",
                report.shards().stream().map(ReportFormat::json).toList(),
                "notes",
                report.notes(),
                "shardsLeft",
                report.shardsLeft(),
                "shardsIntact",
                report.shardsIntact(),
                "namespaces",
                report.namespaces().stream().map(ReportFormat::json).toList());
    }

    private static Map<String, Object> json(Group group) {
        return Json.of(
                "namespace", group.namespace(),
                "shard", group.shard(),
                "source", group.source(),
                "replicas", group.replicas().stream().map(ReportFormat::json).toList(),
                "lastEntry", group.lastEntry().map(Instant::toString).orElse(""),
                "unconfirmedEntries", group.unconfirmedEntries(),
                "epoch", group.epoch());
    }

    private static Map<String, Object> json(Replica replica) {
        return Json.of(
                "node", replica.node(),
                "voter", replica.voter(),
                "lastTerm", replica.lastTerm(),
                "lastIndex", replica.lastIndex(),
                "committedIndex", replica.committedIndex(),
                "entriesMissing", replica.entriesMissing());
    }

    private static Map<String, Object> json(Placement placed) {
        return Json.of(
                "namespace", placed.namespace(),
                "homeRegion", placed.homeRegion(),
                "closed", placed.closed(),
                "voters", placed.voters(),
                "belowGoal", placed.belowGoal());
    }
}
