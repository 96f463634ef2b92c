/**
 * TLS for a router that runs alone, and the parts of it that nodes use too. Start at {@link
 * dev.skein.router.tls.RouterTls}.
 */
@NullMarked
package dev.skein.router.tls;

import org.jspecify.annotations.NullMarked;
