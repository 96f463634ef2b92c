package dev.skein.backup.internal.format;

import com.google.protobuf.MessageLite;
import dev.skein.proto.backup.v1.FileDigest;
import dev.skein.proto.backup.v1.Keys;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Writes the directory of an increment. Nothing refers to its files until {@link #commit} replaces the catalog, so a
 * failure at any point leaves the earlier increments as they were.
 */
public final class IncrementWriter {
    private final Storage root;
    private final String directory;
    private final Manifest identity;
    private final Consumer<FileDigest> publish;

    IncrementWriter(Storage root, String directory, Manifest identity, Consumer<FileDigest> publish) {
        this.root = root;
        this.directory = directory;
        this.identity = identity;
        this.publish = publish;
        root.createDirectory(directory);
    }

    public BackupFile shardFile(String namespace, int shard) {
        return root.file(directory, Increment.fileName(namespace, shard));
    }

    /** Writes the file of API keys and revocations durably, from a source that passes each page to its argument. */
    public FileDigest writeKeys(Consumer<Consumer<Keys>> pages) {
        try (BlockWriter writer = BlockWriter.create(root.file(directory, Increment.KEYS))) {
            pages.accept(writer::write);
            writer.sync();
            return writer.digest();
        }
    }

    /**
     * Completes the increment.
     *
     * @param manifest without its number and the digest of its predecessor
     * @param namespaces whose shard files are durable
     */
    public Increment commit(Manifest.Builder manifest, List<NamespaceRecord> namespaces) {
        Increment increment =
                new Increment(root, directory, manifest.mergeFrom(identity).build(), namespaces);
        List<MessageLite> records = new ArrayList<>(List.of(increment.manifest()));
        records.addAll(namespaces);
        FileDigest digest = BlockWriter.writeFile(root.file(directory, Increment.MANIFEST), records);
        root.syncDirectory(directory);
        publish.accept(digest);
        Map<String, FileDigest> files = increment.digests();
        files.put(Increment.MANIFEST, digest);
        FileErrors.run("delete unused files of the complete increment in", root, () -> root.keepOnly(directory, files));
        return increment;
    }
}
