/**
 * Copies shards between a cluster and a backup directory. The code blocks, on threads that {@link
 * dev.skein.client.internal.backup.RunningBackups} starts for each operation, and an interrupt stops it. Start with
 * {@link dev.skein.client.internal.backup.BackupRun} and {@link dev.skein.client.internal.backup.RestoreRun}.
 */
@NullMarked
package dev.skein.client.internal.backup;

import org.jspecify.annotations.NullMarked;
