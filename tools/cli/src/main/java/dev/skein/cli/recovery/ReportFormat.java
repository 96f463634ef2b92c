package dev.skein.cli.recovery;

import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.proto.admin.v1.GroupRecovery;
import dev.skein.proto.admin.v1.NamespaceRecovery;
import dev.skein.proto.admin.v1.RecoverResponse;
import dev.skein.proto.admin.v1.SurvivingReplica;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A recovery's report as text and as JSON. */
record ReportFormat(RecoverResponse report, boolean dryRun) {

    /** Whether there is no lost node, and every group has a quorum. */
    static boolean changesNothing(RecoverResponse report) {
        return report.getLostNodesCount() == 0 && !report.hasControl() && report.getShardsCount() == 0;
    }

    void print(Output output) {
        if (output.json()) {
            output.print(json(), "");
        } else {
            lines().forEach(output::line);
        }
    }

    List<String> lines() {
        if (changesNothing(report)) {
            return List.of("nothing to recover: no node is lost, and every group has a quorum");
        }
        List<String> lines = new ArrayList<>();
        lines.add("lost nodes: "
                + (report.getLostNodesList().isEmpty() ? "none" : String.join(", ", report.getLostNodesList())));
        lines.add("surviving nodes: " + String.join(", ", report.getSurvivingNodesList()));
        if (report.hasControl() || !report.getShardsList().isEmpty()) {
            Output.Table table =
                    new Output.Table("GROUP", "SOURCE", "SURVIVORS (LAST INDEX)", "UNCONFIRMED", "MAY BE LOST");
            if (report.hasControl()) {
                row(table, "control", report.getControl());
            }
            report.getShardsList().forEach(shard -> row(table, shard.getNamespace() + "/" + shard.getShard(), shard));
            lines.addAll(table.lines());
        }
        report.getNamespacesList().forEach(namespace -> lines.add(text(namespace)));
        notes().forEach(note -> lines.add("Note: " + note + "."));
        lines.add(summary());
        return List.copyOf(lines);
    }

    /** What the lost writes can mean besides lost messages, and what the operator should do about it. */
    private List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (report.hasControl()) {
            notes.add("lost writes of the control group may include revocations, so revoked keys and tokens may work"
                    + " again; repeat the latest changes to keys, namespaces, consumer groups and hooks");
        }
        if (report.getShardsList().stream().anyMatch(shard -> shard.getReplicasCount() > 0)) {
            notes.add("lost writes of a shard may include deletions and acknowledgements; repeat the latest deletions,"
                    + " and expect consumer groups to repeat messages");
        }
        if (report.getShardsList().stream().anyMatch(shard -> shard.getReplicasCount() == 0)) {
            notes.add("a shard without a survivor also loses its message ids and the backlog of its consumer groups;"
                    + " a backup restored until a time before the loss has its messages");
        }
        return notes;
    }

    private static Optional<String> lastEntry(GroupRecovery group) {
        return group.getLastEntryMs() == 0
                ? Optional.empty()
                : Optional.of(Instant.ofEpochMilli(group.getLastEntryMs()).toString());
    }

    private static void row(Output.Table table, String name, GroupRecovery group) {
        String survivors = group.getReplicasList().stream()
                .map(replica -> replica.getNode() + (replica.getVoter() ? " voter (" : " learner (")
                        + replica.getLastIndex() + ")")
                .collect(Collectors.joining(", "));
        table.row(
                name,
                group.getSource(),
                survivors.isEmpty() ? "none" : survivors,
                group.getUnconfirmedEntries(),
                loss(group));
    }

    private static String loss(GroupRecovery group) {
        if (group.getReplicasList().isEmpty()) {
            return "everything";
        }
        SurvivingReplica source = group.getReplicasList().get(0);
        String newer = "writes after " + lastEntry(group).orElse("entry " + source.getLastIndex());
        return source.getEntriesMissing() == 0
                ? newer
                : newer + ", and " + source.getEntriesMissing() + " older entries";
    }

    private static String text(NamespaceRecovery placed) {
        if (placed.getClosed()) {
            return "namespace " + placed.getName() + ": no survivor in its regions; closed to clients, delete it";
        }
        return "namespace " + placed.getName() + ": home " + placed.getHomeRegion() + ", voters " + placed.getVoters()
                + (placed.getBelowGoal() ? ", below its survival goal until nodes are added" : "");
    }

    private String summary() {
        String counts = dryRun
                ? "shards to recover: " + (report.getShardsList().size() + report.getShardsLeft())
                : "shards recovered: " + report.getShardsList().size() + ", left: " + report.getShardsLeft();
        return counts + ", intact: " + report.getShardsIntact();
    }

    private Map<String, Object> json() {
        return Json.of(
                "dryRun",
                dryRun,
                "lostNodes",
                report.getLostNodesList(),
                "survivingNodes",
                report.getSurvivingNodesList(),
                "control",
                report.hasControl() ? json(report.getControl()) : Map.of(),
                "shards",
                report.getShardsList().stream().map(ReportFormat::json).toList(),
                "notes",
                notes(),
                "shardsLeft",
                report.getShardsLeft(),
                "shardsIntact",
                report.getShardsIntact(),
                "namespaces",
                report.getNamespacesList().stream().map(ReportFormat::json).toList());
    }

    private static Map<String, Object> json(GroupRecovery group) {
        return Json.of(
                "namespace", group.getNamespace(),
                "shard", group.getShard(),
                "source", group.getSource(),
                "replicas",
                        group.getReplicasList().stream().map(ReportFormat::json).toList(),
                "lastEntry", lastEntry(group).orElse(""),
                "unconfirmedEntries", group.getUnconfirmedEntries(),
                "epoch", group.getEpoch());
    }

    private static Map<String, Object> json(SurvivingReplica replica) {
        return Json.of(
                "node", replica.getNode(),
                "voter", replica.getVoter(),
                "lastTerm", replica.getLastTerm(),
                "lastIndex", replica.getLastIndex(),
                "committedIndex", replica.getCommittedIndex(),
                "entriesMissing", replica.getEntriesMissing());
    }

    private static Map<String, Object> json(NamespaceRecovery placed) {
        return Json.of(
                "namespace", placed.getName(),
                "homeRegion", placed.getHomeRegion(),
                "closed", placed.getClosed(),
                "voters", placed.getVoters(),
                "belowGoal", placed.getBelowGoal());
    }
}
