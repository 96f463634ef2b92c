/**
 * Backs namespaces up into a directory, and restores them into any cluster. Start with {@link
 * dev.skein.backup.Backups}.
 *
 * <pre>{@code
 * Backups.of(client).create(directory, BackupOptions.defaults());
 * Backups.of(other).restore(directory, RestoreOptions.defaults().withNamespace("chat").withShards(48));
 * }</pre>
 */
@NullMarked
package dev.skein.backup;

import org.jspecify.annotations.NullMarked;
