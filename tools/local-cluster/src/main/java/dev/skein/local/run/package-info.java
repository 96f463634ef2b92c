/**
 * What the drill, the fault tests and the benchmarks share as commands: options, exit codes and directories. The main
 * thread owns the options. Start reading with {@link dev.skein.local.run.Runs}.
 */
@NullMarked
package dev.skein.local.run;

import org.jspecify.annotations.NullMarked;
