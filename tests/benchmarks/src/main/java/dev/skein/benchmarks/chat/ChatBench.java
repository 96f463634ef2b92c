package dev.skein.benchmarks.chat;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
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
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Measures each operation at each size, on fresh servers of both systems. */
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

    private record Step(ClosedLoop loop, Caller caller, Operation operation) {
        ChatRow run(Duration length) throws IOException, InterruptedException {
            return loop.run(caller, operation, length);
        }

        String name() {
            return (caller.name() + ":" + operation).toLowerCase(Locale.ROOT);
        }
    }

    public ChatBench(Plan plan, Progress progress) {
        this.plan = plan;
        this.progress = progress;
    }

    public List<ChatRow> run() throws IOException, InterruptedException {
        Path postgres = plan.withPostgres ? PostgresServers.programs() : null;
        List<ChatRow> rows = new ArrayList<>();
        for (int count : plan.rooms) {
            Path directory = plan.data.resolve("chat-" + count).toAbsolutePath();
            try {
                rows.addAll(run(new ChatRooms(plan.chat, count), postgres, directory));
            } finally {
                if (!plan.keepData) {
                    FileTree.delete(directory);
                }
            }
        }
        return rows;
    }

    private List<ChatRow> run(ChatRooms rooms, @Nullable Path postgres, Path directory)
            throws IOException, InterruptedException {
        progress.say("storing " + rooms.messages() + " messages in " + rooms.all() + " rooms");
        Path ours = Files.createDirectories(directory.resolve("skein"));
        try (ChatSystem skein = new SkeinChat(rooms, plan.jvm, plan.tls, ours);
                ChatSystem peer = postgres == null
                        ? null
                        : new PostgresChat(
                                rooms, postgres, plan.tls, Files.createDirectories(directory.resolve(PEER)))) {
            List<Step> steps = new ArrayList<>(steps(rooms, skein));
            Checks.check(!steps.isEmpty(), "parts", plan.parts, "such as http or grpc:open");
            warmUp(steps, plan.warmup);
            if (peer != null) {
                List<Step> theirs = steps(rooms, peer);
                // PostgreSQL has only its buffers to warm.
                warmUp(theirs, plan.warmup.dividedBy(20));
                steps.addAll(theirs);
            }
            List<ChatRow> rows = new ArrayList<>();
            for (Operation operation : Operation.values()) {
                rows.addAll(measure(steps.stream()
                        .filter(step -> step.operation == operation)
                        .toList()));
            }
            return rows;
        }
    }

    /** Twice, because the later operations undo some of what was compiled for the earlier ones. */
    private void warmUp(List<Step> steps, Duration length) throws IOException, InterruptedException {
        for (int i = 0; i < 2 * steps.size(); i++) {
            Step step = steps.get(i % steps.size());
            progress.say("  warming up " + step.name());
            step.run(length.dividedBy(2L * steps.size()));
        }
    }

    /** The steps take turns, because the speed of a shared machine changes from minute to minute. */
    private List<ChatRow> measure(List<Step> steps) throws IOException, InterruptedException {
        ListMultimap<String, ChatRow> runs = LinkedListMultimap.create();
        for (int run = 0; run < plan.repeat; run++) {
            for (Step step : steps) {
                progress.say("  measuring " + step.name());
                runs.put(step.name(), step.run(plan.length));
            }
        }
        return steps.stream().map(step -> ChatRow.median(runs.get(step.name()))).toList();
    }

    private List<Step> steps(ChatRooms rooms, ChatSystem system) {
        ClosedLoop loop = new ClosedLoop(rooms, system);
        return system.callers().stream()
                .flatMap(caller -> caller.calls().keySet().stream().sorted().map(each -> new Step(loop, caller, each)))
                .filter(step -> plan.parts.isEmpty() || plan.parts.stream().anyMatch(step.name()::contains))
                .toList();
    }
}
