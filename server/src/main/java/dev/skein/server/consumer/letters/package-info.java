/**
 * Removes dead letters with their originals. {@link dev.skein.server.consumer.letters.LetterRelay} owns the threads that carry
 * this work between shards. All progress is in the shards, so any leader continues it.
 */
@NullMarked
package dev.skein.server.consumer.letters;

import org.jspecify.annotations.NullMarked;
