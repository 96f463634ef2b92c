package dev.skein.backup.internal.format;

import dev.skein.backup.model.BackupReport;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.proto.backup.v1.FileDigest;
import dev.skein.proto.backup.v1.Keys;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import dev.skein.proto.backup.v1.ShardRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A complete increment: its directory and the records of its manifest. */
public record Increment(Storage storage, String directory, Manifest manifest, List<NamespaceRecord> namespaces) {

    static final String MANIFEST = "manifest";
    static final String KEYS = "keys";

    public Increment {
        namespaces = List.copyOf(namespaces);
    }

    static Increment read(Storage storage, String directory, BackupFile file, FileDigest expected) {
        try (BlockReader blocks = BlockReader.open(file, expected)) {
            Manifest manifest = blocks.read(Manifest.parser());
            List<NamespaceRecord> namespaces = new ArrayList<>();
            while (blocks.hasNext()) {
                NamespaceRecord namespace = blocks.read(NamespaceRecord.parser());
                try {
                    check(namespace);
                } catch (IllegalArgumentException invalid) {
                    throw blocks.damaged(String.valueOf(invalid.getMessage()));
                }
                namespaces.add(namespace);
            }
            return new Increment(storage, directory, manifest, namespaces);
        }
    }

    /** The name of a shard's file. A namespace's name has no dot, so it collides with no other file. */
    static String fileName(String namespace, int shard) {
        ChannelName.checkNamespace(namespace);
        return namespace + "." + shard;
    }

    public Optional<NamespaceRecord> namespace(String name) {
        return namespaces.stream()
                .filter(namespace -> namespace.getSpec().getName().equals(name))
                .findFirst();
    }

    /** The files of a namespace, by shard. */
    public List<ShardFile> files(NamespaceRecord namespace) {
        String name = namespace.getSpec().getName();
        return IntStream.range(0, namespace.getShardsCount())
                .mapToObj(shard ->
                        new ShardFile(storage.file(directory, fileName(name, shard)), namespace.getShards(shard)))
                .toList();
    }

    /** The increment ended at this time or later. A shard can be copied long after it began. */
    public long endMillis() {
        return namespaces.stream()
                .flatMap(namespace -> files(namespace).stream())
                .mapToLong(ShardFile::endMillis)
                .reduce(manifest.getTimeMs(), Math::max);
    }

    /** False if it was created by an early release, or before 0.3.0 without the permission admin. */
    public boolean hasRevocations() {
        return manifest.hasKeys() || manifest.hasRevocations();
    }

    /** The number of the increment that copied the revocations. It may have been pruned. */
    public int revocationsIncrement() {
        return manifest.getRevocationsIncrement() == 0 ? manifest.getIncrement() : manifest.getRevocationsIncrement();
    }

    /** Reads the pages of API keys and revocations, if the increment has any. */
    public void readKeys(Consumer<Keys> target) {
        if (hasRevocations()) {
            FileDigest digest = manifest.hasKeys() ? manifest.getKeys() : manifest.getRevocations();
            try (BlockReader blocks = BlockReader.open(storage.file(directory, KEYS), digest)) {
                while (blocks.hasNext()) {
                    target.accept(blocks.read(Keys.parser()));
                }
            }
        }
    }

    /** The digests of the files beside the manifest, by name. */
    Map<String, FileDigest> digests() {
        Map<String, FileDigest> digests = new HashMap<>();
        if (hasRevocations()) {
            digests.put(KEYS, manifest.hasKeys() ? manifest.getKeys() : manifest.getRevocations());
        }
        namespaces.forEach(namespace -> files(namespace)
                .forEach(file -> digests.put(file.path().name(), file.record().getFile())));
        return digests;
    }

    public BackupReport report() {
        return new BackupReport(
                manifest.getIncrement(),
                Instant.ofEpochMilli(manifest.getTimeMs()),
                namespaces.stream().map(this::report).toList(),
                manifest.hasKeys());
    }

    private BackupReport.Namespace report(NamespaceRecord namespace) {
        List<ShardRecord> shards = namespace.getShardsList();
        return new BackupReport.Namespace(
                namespace.getSpec().getName(),
                namespace.getEpoch(),
                shards.size(),
                (int) files(namespace).stream().filter(ShardFile::isFull).count(),
                shards.stream().mapToLong(ShardRecord::getMessages).sum(),
                shards.stream().mapToLong(ShardRecord::getMessageBytes).sum(),
                shards.stream().mapToLong(shard -> shard.getFile().getBytes()).sum());
    }

    private static void check(NamespaceRecord namespace) {
        ChannelName.checkNamespace(namespace.getSpec().getName());
        int shards = namespace.getSpec().getShards();
        Checks.check(namespace.getShardsCount() == shards, "shard files", namespace.getShardsCount(), "" + shards);
    }
}
