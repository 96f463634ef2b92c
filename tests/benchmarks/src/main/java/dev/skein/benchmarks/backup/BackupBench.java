package dev.skein.benchmarks.backup;

import dev.skein.core.FileTree;
import dev.skein.local.process.Progress;
import dev.skein.local.traffic.Chat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Runs the workload with the chat once and ten times over, on fresh clusters each time. */
public final class BackupBench {

    public static final String NAME = "backup";
    public static final String ABOUT = "backup and restore against catch-up, and their memory; runs alone, see --chat";

    /**
     * What to measure.
     *
     * @param repeat runs of which the median rate counts
     * @param javaOptions more flags for the servers
     */
    public record Plan(Chat chat, int repeat, Path data, boolean keepData, List<String> javaOptions) {}

    private BackupBench() {}

    /** Returns the results of each size, by name. */
    public static List<Map<String, Object>> run(Plan plan, Progress progress) throws IOException {
        List<Map<String, Object>> rounds = new ArrayList<>();
        for (int replays : List.of(1, 10)) {
            progress.say(NAME + ": the chat " + replays + " times");
            Path directory = Files.createDirectories(plan.data().resolve(NAME + "-" + replays))
                    .toAbsolutePath();
            try {
                rounds.add(new BackupRound(plan, directory, progress).run(replays));
            } finally {
                if (!plan.keepData()) {
                    FileTree.delete(directory);
                }
            }
        }
        return rounds;
    }

    /** A row for each result, and a column for each size. */
    public static String table(List<Map<String, Object>> rounds) {
        StringBuilder table = new StringBuilder();
        for (String name : rounds.get(0).keySet()) {
            table.append(String.format(Locale.ROOT, "%-28s", name));
            rounds.forEach(
                    round -> table.append(String.format(Locale.ROOT, "%14s", format(round.getOrDefault(name, 0)))));
            table.append('\n');
        }
        return table.toString();
    }

    static String format(Object value) {
        return value instanceof Double fraction
                ? String.format(Locale.ROOT, "%,.1f", fraction)
                : String.format(Locale.ROOT, "%,d", ((Number) value).longValue());
    }
}
