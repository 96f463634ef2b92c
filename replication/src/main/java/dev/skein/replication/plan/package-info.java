/**
 * Decides where replicas and leaders belong. Everything here is a pure function of the control state and of
 * {@code Conditions}: no clock, no randomness, no I/O, and no state between calls.
 *
 * <p>Start at {@code Planner}.
 */
@NullMarked
package dev.skein.replication.plan;

import org.jspecify.annotations.NullMarked;
