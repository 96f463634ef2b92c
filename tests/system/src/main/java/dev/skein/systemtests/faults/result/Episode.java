package dev.skein.systemtests.faults.result;

import dev.skein.systemtests.faults.plan.FaultKind;

/**
 * A fault that was there, by {@link System#nanoTime}.
 *
 * @param round in which
 * @param kind what
 * @param text to whom
 * @param beginNanos when it began
 * @param endNanos when it was made right again
 */
public record Episode(int round, FaultKind kind, String text, long beginNanos, long endNanos) {}
