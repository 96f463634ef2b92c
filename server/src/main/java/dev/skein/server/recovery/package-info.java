/** The RPC of {@code skein recover}. The work is done in {@code dev.skein.replication.recovery}. */
@NullMarked
package dev.skein.server.recovery;

import org.jspecify.annotations.NullMarked;
