/**
 * The released build as a test subject: its servers and its Java client, next to this build's. Start at {@link
 * dev.skein.local.run.ReleasedBuild}. The thread that runs a scenario owns everything here.
 */
@NullMarked
package dev.skein.systemtests.release;

import org.jspecify.annotations.NullMarked;
