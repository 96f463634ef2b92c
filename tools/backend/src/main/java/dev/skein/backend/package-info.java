/**
 * What an application's backend needs besides a client. {@link dev.skein.backend.TokenSigner} signs its users' tokens,
 * and {@link dev.skein.backend.RequestVerifier} checks and reads the requests of webhooks and hooks.
 */
@NullMarked
package dev.skein.backend;

import org.jspecify.annotations.NullMarked;
