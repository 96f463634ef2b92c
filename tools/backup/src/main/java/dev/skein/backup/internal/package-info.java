/**
 * Runs backups, restores and pruning. An operation's state belongs to the thread that calls it, and an interrupt stops
 * it. Start with {@link dev.skein.backup.internal.BackupRun} and {@link
 * dev.skein.backup.internal.RestoreRun}.
 */
@NullMarked
package dev.skein.backup.internal;

import org.jspecify.annotations.NullMarked;
