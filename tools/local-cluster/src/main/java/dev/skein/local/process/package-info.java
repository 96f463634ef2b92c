/**
 * Child processes and their ports, for the local cluster, the fault tests and the benchmarks. No thread outlives a
 * call. Start reading with {@link dev.skein.local.process.OwnedProcess} and
 * {@link dev.skein.local.process.JavaCommand}.
 */
@NullMarked
package dev.skein.local.process;

import org.jspecify.annotations.NullMarked;
