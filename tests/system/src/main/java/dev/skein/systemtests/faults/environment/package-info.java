/**
 * What a fault acts on: the cluster, its processes, the clients' workload and the records that faults leave. The
 * threads of a round's faults share it. Start reading with {@link dev.skein.systemtests.faults.environment.Fault} and
 * {@link dev.skein.systemtests.faults.environment.Ground}.
 */
@NullMarked
package dev.skein.systemtests.faults.environment;

import org.jspecify.annotations.NullMarked;
