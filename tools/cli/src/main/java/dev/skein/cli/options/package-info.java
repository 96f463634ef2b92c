/**
 * Options and argument checks that several commands share. The main thread owns them. Start reading with
 * {@link dev.skein.cli.options.ClusterOptions}.
 */
@NullMarked
package dev.skein.cli.options;

import org.jspecify.annotations.NullMarked;
