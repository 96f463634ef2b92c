/**
 * Text and JSON output, and the detection of a closed pipe. Commands print from the main thread, or from one callback
 * thread at a time. Start reading with {@link dev.skein.cli.output.Output}.
 */
@NullMarked
package dev.skein.cli.output;

import org.jspecify.annotations.NullMarked;
