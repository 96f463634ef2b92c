package dev.skein.cli.operate;

import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.admin.PlanReport;
import dev.skein.client.admin.PlanReport.NodeForecast;
import dev.skein.client.admin.PlanReport.Outcome;
import dev.skein.client.admin.PlanReport.RegionLoss;
import dev.skein.client.admin.PlanReport.ShardMove;
import dev.skein.client.admin.PlanReport.Share;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Prints the result of a dry run. */
final class PlanFormat {

    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB");

    private PlanFormat() {}

    static void print(Output output, PlanReport report, boolean listsMoves) {
        if (output.json()) {
            output.print(json(report), "");
            return;
        }
        List<String> lines = lines(report.change(), listsMoves);
        report.loss().ifPresent(loss -> lines.addAll(lines(loss, listsMoves)));
        lines.forEach(output::line);
        if (!report.unreachable().isEmpty()) {
            output.note("no report from " + String.join(", ", report.unreachable()));
        }
        if (report.shardsWithoutSize() > 0) {
            output.note("shards of unknown size, counted as empty: " + report.shardsWithoutSize());
        }
    }

    private static List<String> lines(RegionLoss loss, boolean listsMoves) {
        List<String> lines = new ArrayList<>();
        lines.add("");
        lines.add("if " + loss.region() + " is lost: shards without a quorum " + loss.shardsWithoutQuorum()
                + ", without any replica " + loss.shardsWithoutReplica());
        if (!loss.belowGoal().isEmpty()) {
            lines.add("below their survival goal: " + String.join(", ", loss.belowGoal()));
        }
        lines.addAll(lines(loss.rebuild(), listsMoves));
        lines.add(loss.rebuild().problems().isEmpty() ? "the survivors have room" : "the survivors have no room");
        return lines;
    }

    private static List<String> lines(Outcome outcome, boolean listsMoves) {
        var nodes = new Output.Table("NODE", "ZONE", "REPLICAS", "LEADERS", "DATA", "FREE AFTER");
        for (NodeForecast node : outcome.nodes()) {
            nodes.row(
                    node.node(),
                    node.region() + "/" + node.zone(),
                    change(node.before().replicas(), node.after().replicas()),
                    change(node.before().leaders(), node.after().leaders()),
                    change(size(node.before().bytes()), size(node.after().bytes())),
                    node.diskBytes() == 0 ? "unknown" : size(node.freeBytesAfter()));
        }
        List<String> lines = new ArrayList<>(nodes.lines());
        if (listsMoves && !outcome.moves().isEmpty()) {
            lines.add("");
            lines.addAll(moves(outcome).lines());
        }
        lines.add(
                outcome.shardsMoved() == 0
                        ? "nothing moves"
                        : "shards moved " + outcome.shardsMoved() + ", replicas copied " + outcome.copies() + " ("
                                + size(outcome.bytes()) + "), leaders changed " + outcome.leaderChanges());
        outcome.problems().forEach(problem -> lines.add("problem: " + problem));
        return lines;
    }

    private static Output.Table moves(Outcome outcome) {
        var table = new Output.Table("SHARD", "FROM", "TO", "LEADER", "COPIED");
        for (ShardMove move : outcome.moves()) {
            table.row(
                    move.namespace() + "/" + move.shard(),
                    move.removed().isEmpty() ? "-" : String.join(",", move.removed()),
                    move.added().isEmpty() ? "-" : String.join(",", move.added()),
                    move.leader(),
                    size(move.bytes()));
        }
        return table;
    }

    private static String change(Object before, Object after) {
        return before.equals(after) ? before.toString() : before + " -> " + after;
    }

    private static String size(long bytes) {
        double amount = (double) bytes;
        int unit = 0;
        while (Math.abs(amount) >= 1024 && unit < UNITS.size() - 1) {
            amount /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, unit == 0 ? "%.0f%s" : "%.1f%s", amount, UNITS.get(unit));
    }

    private static Map<String, Object> json(PlanReport report) {
        Map<String, Object> json = Json.of(
                "hasRoom", report.hasRoom(),
                "change", json(report.change()),
                "unreachable", report.unreachable(),
                "shardsWithoutSize", report.shardsWithoutSize());
        report.loss().ifPresent(loss -> json.put("loss", json(loss)));
        return json;
    }

    private static Map<String, Object> json(RegionLoss loss) {
        return Json.of(
                "region", loss.region(),
                "shardsWithoutQuorum", loss.shardsWithoutQuorum(),
                "shardsWithoutReplica", loss.shardsWithoutReplica(),
                "belowGoal", loss.belowGoal(),
                "rebuild", json(loss.rebuild()));
    }

    private static Map<String, Object> json(Outcome outcome) {
        return Json.of(
                "shardsMoved", outcome.shardsMoved(),
                "copies", outcome.copies(),
                "bytes", outcome.bytes(),
                "leaderChanges", outcome.leaderChanges(),
                "moves", outcome.moves().stream().map(PlanFormat::json).toList(),
                "nodes", outcome.nodes().stream().map(PlanFormat::json).toList(),
                "problems", outcome.problems());
    }

    private static Map<String, Object> json(ShardMove move) {
        return Json.of(
                "namespace", move.namespace(),
                "shard", move.shard(),
                "added", move.added(),
                "removed", move.removed(),
                "leader", move.leader(),
                "bytes", move.bytes());
    }

    private static Map<String, Object> json(NodeForecast node) {
        return Json.of(
                "node", node.node(),
                "region", node.region(),
                "zone", node.zone(),
                "before", json(node.before()),
                "after", json(node.after()),
                "diskBytes", node.diskBytes(),
                "freeBytesAfter", node.freeBytesAfter());
    }

    private static Map<String, Object> json(Share share) {
        return Json.of("replicas", share.replicas(), "leaders", share.leaders(), "bytes", share.bytes());
    }
}
