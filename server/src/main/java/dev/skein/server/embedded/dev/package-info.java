/**
 * {@code skein dev}: one node without a configuration file. The main thread starts it and a shutdown hook stops it.
 * Start reading with {@link dev.skein.server.embedded.dev.DevMain}.
 */
@NullMarked
package dev.skein.server.embedded.dev;

import org.jspecify.annotations.NullMarked;
