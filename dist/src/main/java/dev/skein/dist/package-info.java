/**
 * The {@code skein} command, which joins the client commands, the server and the local cluster. It runs on the main
 * thread. Start reading with {@code src/main/bin/skein}, then {@link dev.skein.dist.SkeinMain}.
 */
@NullMarked
package dev.skein.dist;

import org.jspecify.annotations.NullMarked;
