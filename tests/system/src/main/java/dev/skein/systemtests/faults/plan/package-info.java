/**
 * Scenarios, and the schedule of faults that a seed produces from them. The thread that runs the scenario owns the
 * schedule. Start reading with {@link dev.skein.systemtests.faults.plan.Scenario}.
 */
@NullMarked
package dev.skein.systemtests.faults.plan;

import org.jspecify.annotations.NullMarked;
