/**
 * The interface through which front ends record admin actions. It has no state; {@code audit.log} implements it.
 */
@NullMarked
package dev.skein.server.audit;

import org.jspecify.annotations.NullMarked;
