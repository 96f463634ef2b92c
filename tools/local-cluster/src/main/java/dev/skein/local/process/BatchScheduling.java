package dev.skein.local.process;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs nodes with Linux's {@code SCHED_BATCH} policy. A woken thread then does not
 * preempt the one that woke it, which saves context switches when cores are scarce.
 */
public final class BatchScheduling {

    private static final List<String> CHRT = List.of("chrt", "--batch", "0");
    private static final List<String> PREFIX = isAllowed() ? CHRT : List.of();

    private BatchScheduling() {}

    /** The words to put before a command; empty where the policy is not available. The process keeps its id. */
    public static List<String> prefix() {
        return PREFIX;
    }

    private static boolean isAllowed() {
        ProcessBuilder trial = new ProcessBuilder(
                        Stream.concat(CHRT.stream(), Stream.of("true")).toList())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        try {
            return trial.start().onExit().join().exitValue() == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }
}
