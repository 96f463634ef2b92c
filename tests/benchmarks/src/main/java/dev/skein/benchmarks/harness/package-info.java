/**
 * The interfaces that every measured system implements, and its server processes. The thread that runs a workload owns
 * the servers. Start reading with {@link dev.skein.benchmarks.harness.Target}.
 */
@NullMarked
package dev.skein.benchmarks.harness;

import org.jspecify.annotations.NullMarked;
