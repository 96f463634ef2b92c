/**
 * The Backup service. The client drives a backup or a restore; a node keeps only its open export streams. Start with
 * {@link dev.skein.server.backup.BackupServices}.
 */
@NullMarked
package dev.skein.server.backup;

import org.jspecify.annotations.NullMarked;
