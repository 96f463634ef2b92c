/**
 * What can stop a node from starting, and how that is reported. Runs on the starting thread, except TwinWatch, which
 * gossip calls, and WarmUp, which has a virtual thread. Start with {@code StartException}.
 */
@NullMarked
package dev.skein.server.runtime.startup;

import org.jspecify.annotations.NullMarked;
