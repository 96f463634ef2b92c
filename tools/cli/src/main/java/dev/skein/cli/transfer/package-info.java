/**
 * {@code skein import} and {@code skein export}: rooms as JSON Lines, and Slack's export. An import runs each room on a
 * virtual thread. Start at {@link dev.skein.cli.transfer.Line}, the format.
 */
@NullMarked
package dev.skein.cli.transfer;

import org.jspecify.annotations.NullMarked;
