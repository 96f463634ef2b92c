/**
 * The Backup service. The client drives a backup or a restore; a node keeps only its open export streams. Start with
 * {@link dev.skein.server.admin.backup.BackupServices}.
 */
@NullMarked
package dev.skein.server.admin.backup;

import org.jspecify.annotations.NullMarked;
