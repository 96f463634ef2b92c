/**
 * Dry runs for {@code skein plan}. A change is applied to a copy of the control state by the code that would apply it
 * for real, and the planner then says what would move.
 *
 * <p>Start at {@code DryRun}. Nothing here has state; the work runs on the node's admin threads.
 */
@NullMarked
package dev.skein.server.admin.plan;

import org.jspecify.annotations.NullMarked;
