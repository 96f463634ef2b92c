package dev.skein.systemtests.faults.storage;

import dev.skein.systemtests.faults.environment.Ground;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;

/** The files {@code groups/GROUP/index/FROM-TO-ASOF.idx}, each the message index of a range of a shard's entries. */
final class MessageIndexFiles implements DerivedIndex {

    private static final int FROM = 0;
    private static final int TO = 1;
    private static final int AS_OF = 2;

    private final Ground ground;
    private final String node;

    MessageIndexFiles(Ground ground, String node) {
        this.ground = ground;
        this.node = node;
    }

    /** The newest file of each shard. An older one may have been superseded. */
    @Override
    public List<Path> files() {
        return DataFiles.children(ground.cluster().data(node).resolve("groups")).stream()
                .flatMap(
                        group -> list(group.resolve("index")).stream()
                                .max(Comparator.comparingLong(file -> part(file, AS_OF)))
                                .stream())
                .toList();
    }

    @Override
    public void provoke() throws IOException {
        ground.operator()
                .adminAt(ground.endpoint(node))
                .snapshot()
                .exceptionally(refused -> 0)
                .join();
    }

    @Override
    public Rebuild watch(Path file) {
        return () -> isReplaced(file);
    }

    /** Whether no corrupt file is left beside this one, and intact files cover its range. They may have other names. */
    static boolean isReplaced(Path damaged) throws IOException {
        List<Path> files = new ArrayList<>(list(damaged.resolveSibling("")));
        files.sort(Comparator.comparingLong(file -> part(file, FROM)));
        long covered = part(damaged, FROM);
        for (Path file : files) {
            if (!isIntact(file)) {
                return false;
            }
            if (part(file, FROM) <= covered) {
                covered = Math.max(covered, part(file, TO));
            }
        }
        return covered >= part(damaged, TO);
    }

    /** A file ends with the CRC32C of everything before it. */
    private static boolean isIntact(Path file) throws IOException {
        try {
            byte[] bytes = Files.readAllBytes(file);
            int end = bytes.length - Integer.BYTES;
            if (end <= 0) {
                return false;
            }
            CRC32C crc = new CRC32C();
            crc.update(bytes, 0, end);
            return (int) crc.getValue() == ByteBuffer.wrap(bytes).getInt(end);
        } catch (NoSuchFileException deleted) {
            return false;
        }
    }

    private static List<Path> list(Path directory) {
        return DataFiles.children(directory).stream()
                .filter(file -> file.toString().endsWith(".idx"))
                .toList();
    }

    private static long part(Path file, int part) {
        return Long.parseLong(String.valueOf(file.getFileName()).split("[-.]", -1)[part]);
    }
}
