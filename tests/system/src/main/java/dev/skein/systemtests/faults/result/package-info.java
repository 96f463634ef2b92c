/**
 * The result of a finished run, as a table, JSON and a picture. There is no shared state. Start reading with
 * {@link dev.skein.systemtests.faults.result.FaultReport}.
 */
@NullMarked
package dev.skein.systemtests.faults.result;

import org.jspecify.annotations.NullMarked;
