package dev.skein.backup.model;

import java.time.Instant;
import java.util.List;

/**
 * One complete increment of a backup.
 *
 * @param increment its number, from 1
 * @param time the cluster's clock when it began
 * @param keys whether it holds the API keys
 */
public record BackupReport(int increment, Instant time, List<Namespace> namespaces, boolean keys) {

    public BackupReport {
        namespaces = List.copyOf(namespaces);
    }

    /**
     * What the increment holds of a namespace.
     *
     * @param fullShards shards that were copied in full, because they are new to the backup or have a new epoch
     * @param messageBytes uncompressed size of the messages
     * @param fileBytes size of the files
     */
    public record Namespace(
            String name, long epoch, int shards, int fullShards, long messages, long messageBytes, long fileBytes) {}
}
