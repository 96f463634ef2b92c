/**
 * The files of a backup, as {@code docs/backup.md} and {@code format.proto} define them. Nothing here needs a cluster.
 * Each reader and writer is used by one thread at a time. Start with {@link
 * dev.skein.backup.internal.format.BackupDirectory}.
 */
@NullMarked
package dev.skein.backup.internal.format;

import org.jspecify.annotations.NullMarked;
