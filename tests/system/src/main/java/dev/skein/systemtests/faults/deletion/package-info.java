/**
 * The workload of the scenario {@code deletion}. Each moderator has a thread of its own. Start reading with
 * {@link dev.skein.systemtests.faults.deletion.Deleting}.
 */
@NullMarked
package dev.skein.systemtests.faults.deletion;

import org.jspecify.annotations.NullMarked;
