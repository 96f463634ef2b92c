/**
 * {@code skein token}: creates tokens and explains why one is refused, with the server's configuration parser and
 * verifier. Talks to no cluster. Start with {@link dev.skein.cli.token.TokenCommand}.
 */
@NullMarked
package dev.skein.cli.token;

import org.jspecify.annotations.NullMarked;
