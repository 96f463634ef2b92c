/**
 * What a replica must erase from its log. Start with {@code Erasure}. One thread, which is not the apply thread, works
 * through the journal that apply writes. Rewriting files is up to the caller.
 */
@NullMarked
package dev.skein.replication.shard.removal;

import org.jspecify.annotations.NullMarked;
