package dev.skein.backup.model;

import java.util.List;

/**
 * A completed restore.
 *
 * @param keysAdded API keys that the cluster did not have
 * @param notes what the operator should know, such as settings that were adapted to the cluster
 */
public record RestoreReport(List<Namespace> namespaces, int keysAdded, List<String> notes) {

    public RestoreReport {
        namespaces = List.copyOf(namespaces);
        notes = List.copyOf(notes);
    }

    /**
     * A restored namespace.
     *
     * @param source its name in the backup
     * @param epoch its new epoch
     * @param messages restored messages; 0 if an earlier call had completed the namespace
     * @param resumed whether an earlier call had begun it
     */
    public record Namespace(String name, String source, long epoch, int shards, long messages, boolean resumed) {}
}
