package dev.skein.benchmarks.chat;

import dev.skein.benchmarks.system.SkeinJvm;
import dev.skein.core.Checks;
import dev.skein.core.FileTree;
import dev.skein.local.process.Progress;
import dev.skein.local.traffic.Chat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Measures each operation at each size, on fresh servers of one system after the other. */
public final class ChatBench {
    public static final String NAME = "chat";
    public static final String ABOUT = "what a chat does, through each interface; runs alone, with --peers postgresql";
    public static final String PEER = "postgresql";

    /** Every cache holds the first. With heaps of up to 1 GiB, only the page cache holds the second. */
    public static final List<Integer> ROOMS = List.of(1_024, 16_384);

    private final Plan plan;
    private final Progress progress;

    /**
     * What to measure.
     *
     * @param parts parts of {@code INTERFACE:OPERATION} in lower case, such as {@code http:open}; empty: all
     * @param warmup of Skein, for all operations together
     * @param length of one run of one operation
     */
    public record Plan(
            Chat chat,
            List<Integer> rooms,
            List<String> parts,
            SkeinJvm jvm,
            boolean withPostgres,
            boolean tls,
            Duration warmup,
            Duration length,
            int repeat,
            Path data,
            boolean keepData) {}

    private record Step(Caller caller, Operation operation) {}

    private interface Starter {
        ChatSystem start(Path directory) throws IOException;
    }

    public ChatBench(Plan plan, Progress progress) {
        this.plan = plan;
        this.progress = progress;
    }

    public List<ChatRow> run() throws IOException, InterruptedException {
        Path postgres = plan.withPostgres ? PostgresServers.programs() : null;
        List<ChatRow> rows = new ArrayList<>();
        for (int count : plan.rooms) {
            ChatRooms rooms = new ChatRooms(plan.chat, count);
            rows.addAll(run("skein", rooms, plan.warmup, at -> new SkeinChat(rooms, plan.jvm, plan.tls, at)));
            if (postgres != null) {
                // PostgreSQL has only its buffers to warm.
                Duration warmup = plan.warmup.dividedBy(10);
                rows.addAll(run(PEER, rooms, warmup, at -> new PostgresChat(rooms, postgres, plan.tls, at)));
            }
        }
        List<String> order =
                Arrays.stream(Operation.values()).map(each -> each.words).toList();
        rows.sort(Comparator.comparingInt(ChatRow::rooms).thenComparingInt(row -> order.indexOf(row.operation())));
        return rows;
    }

    private List<ChatRow> run(String name, ChatRooms rooms, Duration warmup, Starter starter)
            throws IOException, InterruptedException {
        progress.say(name + ": storing " + rooms.messages() + " messages in " + rooms.all() + " rooms");
        Path directory = Files.createDirectories(plan.data.resolve(name + "-" + rooms.quiet()));
        try (ChatSystem system = starter.start(directory.toAbsolutePath())) {
            List<Step> steps = steps(system);
            Checks.check(!steps.isEmpty() || name.equals(PEER), "parts", plan.parts, "such as http or grpc:open");
            ClosedLoop loop = new ClosedLoop(rooms, system);
            progress.say("  warming up");
            // Twice, because the later operations undo some of what was compiled for the earlier ones.
            for (int i = 0; i < 2 * steps.size(); i++) {
                Step step = steps.get(i % steps.size());
                loop.run(step.caller, step.operation, warmup.dividedBy(2L * steps.size()));
            }
            return measure(loop, steps);
        } finally {
            if (!plan.keepData) {
                FileTree.delete(directory);
            }
        }
    }

    private List<ChatRow> measure(ClosedLoop loop, List<Step> steps) throws IOException, InterruptedException {
        List<ChatRow> rows = new ArrayList<>();
        for (Step step : steps) {
            progress.say("  " + step.caller.name() + ": " + step.operation.words);
            List<ChatRow> runs = new ArrayList<>();
            for (int run = 0; run < plan.repeat; run++) {
                runs.add(loop.run(step.caller, step.operation, plan.length));
            }
            rows.add(ChatRow.median(runs));
        }
        return rows;
    }

    private List<Step> steps(ChatSystem system) {
        return system.callers().stream()
                .flatMap(caller -> caller.calls().keySet().stream().sorted().map(each -> new Step(caller, each)))
                .filter(step -> plan.parts.isEmpty() || plan.parts.stream().anyMatch(name(step)::contains))
                .toList();
    }

    private static String name(Step step) {
        return (step.caller.name() + ":" + step.operation).toLowerCase(Locale.ROOT);
    }
}
