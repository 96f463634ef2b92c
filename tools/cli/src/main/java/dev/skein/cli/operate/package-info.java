/**
 * The commands that inspect and administer a cluster. They run on the main thread. Start reading with
 * {@link dev.skein.cli.operate.StatusCommand}.
 */
@NullMarked
package dev.skein.cli.operate;

import org.jspecify.annotations.NullMarked;
