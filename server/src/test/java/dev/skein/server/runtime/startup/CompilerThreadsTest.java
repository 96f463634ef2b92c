package dev.skein.server.runtime.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class CompilerThreadsTest {
    private static final String SCHED_BATCH = "3";

    private record Scheduling(String policy, String nice) {}

    @Test
    void onlyTheCompilersChangeTheirPolicyAndNobodyLosesTheirShare() throws IOException {
        Path own = Path.of("/proc/thread-self");
        Scheduling before = scheduling(own);

        CompilerThreads.yieldToOthers();

        assertEquals(before, scheduling(own));
        assertEquals(new Scheduling(SCHED_BATCH, before.nice), scheduling(firstCompiler()));
    }

    private static Path firstCompiler() throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
            for (Path thread : threads.toList()) {
                if (Files.readString(thread.resolve("comm")).contains("Compiler")) {
                    return thread;
                }
            }
        }
        throw new AssertionError("this JVM has no compiler thread");
    }

    private static Scheduling scheduling(Path thread) throws IOException {
        String stat = Files.readString(thread.resolve("stat"));
        List<String> fields = List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" "));
        return new Scheduling(fields.get(38), fields.get(16));
    }
}
