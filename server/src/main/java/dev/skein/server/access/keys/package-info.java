/**
 * Loads and refreshes the keys of token issuers. Thread-safe; each JWKS URL is fetched on its own thread. Start with
 * {@code KeyProvider}.
 */
@NullMarked
package dev.skein.server.access.keys;

import org.jspecify.annotations.NullMarked;
