/**
 * The replicated presence tables. Start with {@code PresenceTable}, which the apply thread owns; {@code PresenceReader}
 * reads from any thread.
 */
@NullMarked
package dev.skein.replication.shard.presence;

import org.jspecify.annotations.NullMarked;
