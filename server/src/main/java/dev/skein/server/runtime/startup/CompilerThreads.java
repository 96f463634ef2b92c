package dev.skein.server.runtime.startup;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets every other thread preempt the JIT compilers, which otherwise cause the slowest percent of publishes on a node
 * with few cores. They get the longest time slice: since Linux 6.12, a thread that wakes up preempts one with a longer
 * slice. Their share of the CPU stays, so a saturated node warms up as fast as ever. With {@code SCHED_IDLE} it would
 * never warm up, and an unprivileged thread cannot leave that policy.
 */
public final class CompilerThreads {
    private static final Logger log = LoggerFactory.getLogger(CompilerThreads.class);

    private static final Path THREADS = Path.of("/proc/self/task");

    /** The number of {@code sched_setattr}, for which only recent C libraries have a function. */
    private static final Map<String, Long> SYSTEM_CALLS = Map.of("amd64", 314L, "aarch64", 274L);

    private static final Duration SLICE = Duration.ofMillis(100);
    private static final String SCHED_OTHER = "0";
    private static final int SCHED_BATCH = 3;

    // struct sched_attr
    private static final int ATTRIBUTES_BYTES = 48;
    private static final int POLICY_AT = 4;
    private static final int NICE_AT = 16;
    private static final int RUNTIME_AT = 24;

    /** Of the fields that follow the name in a thread's file {@code stat}. */
    private static final int NICE_FIELD = 16;

    private static final int POLICY_FIELD = 38;

    private CompilerThreads() {}

    /** Does nothing except on Linux. Compiler threads that start later inherit the setting. */
    public static void yieldToOthers() {
        Long call = SYSTEM_CALLS.get(System.getProperty("os.arch"));
        if (call == null || !Files.isDirectory(THREADS)) {
            return;
        }
        try (Stream<Path> threads = Files.list(THREADS)) {
            threads.forEach(thread -> lengthenIfCompiler(call, thread));
        } catch (IOException unlisted) {
            log.debug("cannot list the threads: {}", unlisted.toString());
        }
    }

    private static void lengthenIfCompiler(long call, Path thread) {
        try (Arena arena = Arena.ofConfined()) {
            String stat = Files.readString(thread.resolve("stat"));
            List<String> fields =
                    List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" "));
            // Under another policy, which the operator has chosen, the other threads may not preempt at all.
            if (stat.contains(" CompilerThre)") && fields.get(POLICY_FIELD).equals(SCHED_OTHER)) {
                MemorySegment attributes = arena.allocate(ATTRIBUTES_BYTES, Long.BYTES);
                attributes.set(JAVA_INT, 0, ATTRIBUTES_BYTES);
                attributes.set(JAVA_INT, POLICY_AT, SCHED_BATCH);
                attributes.set(JAVA_INT, NICE_AT, Integer.parseInt(fields.get(NICE_FIELD)));
                attributes.set(JAVA_LONG, RUNTIME_AT, SLICE.toNanos());
                long id = Long.parseLong(thread.getFileName().toString());
                if ((long) systemCall().invokeExact(call, id, attributes, 0L) != 0) {
                    log.debug("the kernel has refused a longer time slice for thread {}", id);
                }
            }
        } catch (Throwable endedOrUnsupported) {
            log.debug("thread {} keeps its time slice: {}", thread.getFileName(), endedOrUnsupported.toString());
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle systemCall() {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow("syscall"),
                FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG),
                Linker.Option.firstVariadicArg(1));
    }
}
