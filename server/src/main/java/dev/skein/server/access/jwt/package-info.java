/**
 * Parses a JWT and checks its signature and times. Immutable, so any thread may use it. Start with {@code ParsedToken}.
 */
@NullMarked
package dev.skein.server.access.jwt;

import org.jspecify.annotations.NullMarked;
