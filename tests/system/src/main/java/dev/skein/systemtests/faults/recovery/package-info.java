/**
 * The scenario {@code recovery}: a majority is lost for good, the survivors are recovered by force, and the old voters
 * return. The main thread takes the steps. Start reading with {@link dev.skein.systemtests.faults.recovery.RecoveryRun}.
 */
@NullMarked
package dev.skein.systemtests.faults.recovery;

import org.jspecify.annotations.NullMarked;
