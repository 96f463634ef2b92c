/**
 * The viewers of the workload {@code audience}: signed-in WebSockets that keep rooms open, in processes of their own.
 * In each process, one event loop owns all viewers. Start at {@link dev.skein.benchmarks.audience.Audience}.
 */
@NullMarked
package dev.skein.benchmarks.audience;

import org.jspecify.annotations.NullMarked;
