package dev.skein.cli.operate;

import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.proto.admin.v1.NodeForecast;
import dev.skein.proto.admin.v1.NodeShare;
import dev.skein.proto.admin.v1.PlanOutcome;
import dev.skein.proto.admin.v1.PlanResponse;
import dev.skein.proto.admin.v1.PlannedMove;
import dev.skein.proto.admin.v1.RegionLoss;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Prints the result of a dry run. */
final class PlanFormat {

    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB");

    private PlanFormat() {}

    /** Whether every move can be made, also after the loss of the region if one was named. */
    static boolean hasRoom(PlanResponse report) {
        return report.getChange().getProblemsCount() == 0
                && report.getLoss().getRebuild().getProblemsCount() == 0;
    }

    static void print(Output output, PlanResponse report, boolean listsMoves) {
        if (output.json()) {
            output.print(json(report), "");
            return;
        }
        List<String> lines = lines(report.getChange(), listsMoves);
        if (report.hasLoss()) {
            lines.addAll(lines(report.getLoss(), listsMoves));
        }
        lines.forEach(output::line);
        if (!report.getUnreachableList().isEmpty()) {
            output.note("no report from " + String.join(", ", report.getUnreachableList()));
        }
        if (report.getShardsWithoutSize() > 0) {
            output.note("shards of unknown size, counted as empty: " + report.getShardsWithoutSize());
        }
    }

    private static List<String> lines(RegionLoss loss, boolean listsMoves) {
        List<String> lines = new ArrayList<>();
        lines.add("");
        lines.add("if " + loss.getRegion() + " is lost: shards without a quorum " + loss.getShardsWithoutQuorum()
                + ", without any replica " + loss.getShardsWithoutReplica());
        if (!loss.getBelowGoalList().isEmpty()) {
            lines.add("below their survival goal: " + String.join(", ", loss.getBelowGoalList()));
        }
        lines.addAll(lines(loss.getRebuild(), listsMoves));
        lines.add(
                loss.getRebuild().getProblemsList().isEmpty()
                        ? "the survivors have room"
                        : "the survivors have no room");
        return lines;
    }

    private static List<String> lines(PlanOutcome outcome, boolean listsMoves) {
        var nodes = new Output.Table("NODE", "ZONE", "REPLICAS", "LEADERS", "DATA", "FREE AFTER");
        for (NodeForecast node : outcome.getNodesList()) {
            nodes.row(
                    node.getNode(),
                    node.getRegion() + "/" + node.getZone(),
                    change(node.getBefore().getReplicas(), node.getAfter().getReplicas()),
                    change(node.getBefore().getLeaders(), node.getAfter().getLeaders()),
                    change(
                            size(node.getBefore().getBytes()),
                            size(node.getAfter().getBytes())),
                    node.getDiskBytes() == 0 ? "unknown" : size(node.getFreeBytesAfter()));
        }
        List<String> lines = new ArrayList<>(nodes.lines());
        if (listsMoves && !outcome.getMovesList().isEmpty()) {
            lines.add("");
            lines.addAll(moves(outcome).lines());
        }
        lines.add(
                outcome.getShardsMoved() == 0
                        ? "nothing moves"
                        : "shards moved " + outcome.getShardsMoved() + ", replicas copied " + outcome.getCopies() + " ("
                                + size(outcome.getBytes()) + "), leaders changed " + outcome.getLeaderChanges());
        outcome.getProblemsList().forEach(problem -> lines.add("problem: " + problem));
        return lines;
    }

    private static Output.Table moves(PlanOutcome outcome) {
        var table = new Output.Table("SHARD", "FROM", "TO", "LEADER", "COPIED");
        for (PlannedMove move : outcome.getMovesList()) {
            table.row(
                    move.getNamespace() + "/" + move.getShard(),
                    move.getRemovedList().isEmpty() ? "-" : String.join(",", move.getRemovedList()),
                    move.getAddedList().isEmpty() ? "-" : String.join(",", move.getAddedList()),
                    move.getLeader(),
                    size(move.getBytes()));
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

    private static Map<String, Object> json(PlanResponse report) {
        Map<String, Object> json = Json.of(
                "hasRoom", hasRoom(report),
                "change", json(report.getChange()),
                "unreachable", report.getUnreachableList(),
                "shardsWithoutSize", report.getShardsWithoutSize());
        if (report.hasLoss()) {
            json.put("loss", json(report.getLoss()));
        }
        return json;
    }

    private static Map<String, Object> json(RegionLoss loss) {
        return Json.of(
                "region", loss.getRegion(),
                "shardsWithoutQuorum", loss.getShardsWithoutQuorum(),
                "shardsWithoutReplica", loss.getShardsWithoutReplica(),
                "belowGoal", loss.getBelowGoalList(),
                "rebuild", json(loss.getRebuild()));
    }

    private static Map<String, Object> json(PlanOutcome outcome) {
        return Json.of(
                "shardsMoved", outcome.getShardsMoved(),
                "copies", outcome.getCopies(),
                "bytes", outcome.getBytes(),
                "leaderChanges", outcome.getLeaderChanges(),
                "moves", outcome.getMovesList().stream().map(PlanFormat::json).toList(),
                "nodes", outcome.getNodesList().stream().map(PlanFormat::json).toList(),
                "problems", outcome.getProblemsList());
    }

    private static Map<String, Object> json(PlannedMove move) {
        return Json.of(
                "namespace", move.getNamespace(),
                "shard", move.getShard(),
                "added", move.getAddedList(),
                "removed", move.getRemovedList(),
                "leader", move.getLeader(),
                "bytes", move.getBytes());
    }

    private static Map<String, Object> json(NodeForecast node) {
        return Json.of(
                "node", node.getNode(),
                "region", node.getRegion(),
                "zone", node.getZone(),
                "before", json(node.getBefore()),
                "after", json(node.getAfter()),
                "diskBytes", node.getDiskBytes(),
                "freeBytesAfter", node.getFreeBytesAfter());
    }

    private static Map<String, Object> json(NodeShare share) {
        return Json.of("replicas", share.getReplicas(), "leaders", share.getLeaders(), "bytes", share.getBytes());
    }
}
