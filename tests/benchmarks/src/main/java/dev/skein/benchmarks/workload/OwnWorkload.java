package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.Durability;
import dev.skein.benchmarks.harness.Target;

/** About Skein itself: no peer does it, and only a quorum's fsync is of interest. */
interface OwnWorkload extends Workload {

    @Override
    default boolean suits(Target target) {
        return target.isSkein() && target.suits(name());
    }

    @Override
    default boolean suits(Durability durability) {
        return durability == Durability.FSYNC_QUORUM;
    }
}
