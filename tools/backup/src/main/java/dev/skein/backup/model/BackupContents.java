package dev.skein.backup.model;

import java.util.List;

/**
 * A backup that has passed verification.
 *
 * @param clusterId the cluster that was backed up
 * @param increments oldest first; at least one
 * @param unfinished whether a later increment was begun, which a restore ignores
 */
public record BackupContents(String clusterId, List<BackupReport> increments, boolean unfinished) {

    public BackupContents {
        increments = List.copyOf(increments);
    }
}
