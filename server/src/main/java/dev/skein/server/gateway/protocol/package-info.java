/**
 * The gateway's wire formats, error codes and limits. Codecs and their caches of encoded messages are thread-safe.
 * Start with {@code Codec}.
 */
@NullMarked
package dev.skein.server.gateway.protocol;

import org.jspecify.annotations.NullMarked;
