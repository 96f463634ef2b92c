/**
 * The workload {@code age}: whether Skein's costs depend on how much history it retains.
 *
 * <p>Start at {@code AgeBench}. Each part runs on the calling thread and returns findings, each with its requirement.
 */
@NullMarked
package dev.skein.benchmarks.age;

import org.jspecify.annotations.NullMarked;
