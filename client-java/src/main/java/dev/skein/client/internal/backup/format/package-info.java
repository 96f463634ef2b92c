/**
 * The files of a backup, as {@code docs/backup.md} and {@code format.proto} define them. Nothing here needs a cluster.
 * Each reader and writer is used by one thread at a time. Start with {@link
 * dev.skein.client.internal.backup.format.BackupDirectory}.
 */
@NullMarked
package dev.skein.client.internal.backup.format;

import org.jspecify.annotations.NullMarked;
