/**
 * The core under both front ends: sessions, publishing, fan-out and presence. It imports neither front end. Start with
 * {@code MessagingServices}, which is thread-safe and builds the sub-packages' parts.
 */
@NullMarked
package dev.skein.server.messaging;

import org.jspecify.annotations.NullMarked;
