/**
 * Turns a token's claims into a grant of capabilities. Thread-safe; grants are immutable. Start with
 * {@code TokenVerifier}.
 */
@NullMarked
package dev.skein.server.access.token;

import org.jspecify.annotations.NullMarked;
