/**
 * The replicated state that ties dead letters to their originals. {@code dead_letters.proto} describes the protocol.
 * Start at {@link dev.skein.replication.shard.letter.LetterTables}, which the apply thread owns.
 */
@NullMarked
package dev.skein.replication.shard.letter;

import org.jspecify.annotations.NullMarked;
