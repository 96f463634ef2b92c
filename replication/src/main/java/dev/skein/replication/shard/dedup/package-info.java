/**
 * Idempotent publishing: producer sequences and the window of message ids. Start with {@code ProducerTable}. The apply
 * thread owns all state.
 */
@NullMarked
package dev.skein.replication.shard.dedup;

import org.jspecify.annotations.NullMarked;
