/**
 * Removing messages from channels. Describe them with a {@link dev.skein.client.deletion.Deletion}, and pass it to
 * {@link dev.skein.client.deletion.Deletions}. All types are thread-safe.
 */
@NullMarked
package dev.skein.client.deletion;

import org.jspecify.annotations.NullMarked;
