/**
 * Replays a recorded chat into a cluster. The main thread reads and paces the file. Start reading with
 * {@link dev.skein.cli.replay.ReplayCommand}.
 */
@NullMarked
package dev.skein.cli.replay;

import org.jspecify.annotations.NullMarked;
