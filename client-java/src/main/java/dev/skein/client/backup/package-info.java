/**
 * Backs namespaces up into a directory, and restores them into any cluster. Start with {@link
 * dev.skein.client.backup.Backups}.
 *
 * <pre>{@code
 * client.backups().create(directory, BackupOptions.defaults()).join();
 * other.backups().restore(directory, RestoreOptions.defaults().withNamespace("chat").withShards(48)).join();
 * }</pre>
 */
@NullMarked
package dev.skein.client.backup;

import org.jspecify.annotations.NullMarked;
