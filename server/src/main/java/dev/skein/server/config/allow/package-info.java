/** HTTP origins, and those that a node may send webhooks to. Everything here is immutable and uses no network. */
@NullMarked
package dev.skein.server.config.allow;

import org.jspecify.annotations.NullMarked;
