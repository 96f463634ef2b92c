/**
 * Runs backups, restores and pruning. An operation's state belongs to the thread that calls it, and an interrupt stops
 * it. Start with {@link dev.skein.client.internal.backup.BackupRun} and {@link
 * dev.skein.client.internal.backup.RestoreRun}.
 */
@NullMarked
package dev.skein.client.internal.backup;

import org.jspecify.annotations.NullMarked;
