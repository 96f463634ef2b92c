/**
 * Server streams that follow the session from node to node. The client's loop owns them. Start at {@link
 * ReopeningStream}.
 */
@NullMarked
package dev.skein.client.internal.stream;

import org.jspecify.annotations.NullMarked;
