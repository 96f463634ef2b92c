/**
 * The scenario {@code consume}: a consumer group, a pattern subscription and a webhook read chat while faults last.
 * Start with {@code Consuming}, which the conductor's thread owns.
 */
@NullMarked
package dev.skein.systemtests.faults.consume;

import org.jspecify.annotations.NullMarked;
