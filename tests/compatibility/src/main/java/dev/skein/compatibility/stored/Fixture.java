package dev.skein.compatibility.stored;

import dev.skein.proto.client.v1.PublishResponse;
import dev.skein.proto.client.v1.Section;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** An unpacked fixture: the nodes' data directories and configuration, and what the release returned. */
record Fixture(Path directory) {
    /** A namespace needs at least three nodes. */
    static final List<String> NODES = List.of("us-a", "us-b", "us-c");

    /** A publish and its response. A refused publish has no receipts. */
    record Published(Section section, PublishResponse response) {}

    static Fixture unpack(Path archive, Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName()).normalize();
                if (!file.startsWith(directory)) {
                    throw new IOException("entry: " + entry.getName() + " (expected: a path inside " + archive + ")");
                }
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.copy(zip, file);
                }
            }
        }
        return new Fixture(directory);
    }

    /** The ballast file and the unwritten parts of segments are zeros, and compress to almost nothing. */
    void pack(Path archive) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive));
                Stream<Path> files = Files.walk(directory)) {
            zip.setLevel(Deflater.BEST_COMPRESSION);
            for (Path file : files.skip(1).sorted().toList()) {
                boolean folder = Files.isDirectory(file);
                zip.putNextEntry(new ZipEntry(directory.relativize(file) + (folder ? "/" : "")));
                if (!folder) {
                    Files.copy(file, zip);
                }
            }
        }
    }

    Path data(String node) {
        return directory.resolve(node);
    }

    /** The configuration, with the placeholders {@code $FIXTURE} for the directory and {@code $NODE} for the id. */
    Path configuration() {
        return directory.resolve("node.yaml");
    }

    /** A backup of the namespace {@link FixtureRemovals#EDITED}, from format 4 on. */
    Path backup() {
        return directory.resolve("backup");
    }

    /** A backup with the progress of groups by channel, from format 7 on. */
    Path groupBackup() {
        return directory.resolve("group-backup");
    }

    /** A backup with erased users, whose second increment holds only the changed channels, from format 8 on. */
    Path deltaBackup() {
        return directory.resolve("delta-backup");
    }

    /** The cluster of {@link FixtureRecovery}, from commit 17151afb on. */
    Fixture recovered() {
        return new Fixture(directory.resolve("recovered"));
    }

    Path rootKey() {
        return directory.resolve("root.key");
    }

    /** The API keys that were created, revoked ones included: one {@code ID.SECRET} a line. */
    Path keys() {
        return directory.resolve("keys.txt");
    }

    /** The nodes' wall clock when they last stopped, in milliseconds since 1970. */
    Path clock() {
        return directory.resolve("clock.txt");
    }

    /** The {@link ObservedState} before the nodes stopped. */
    Path state() {
        return directory.resolve("state.txt");
    }

    List<Published> publishes() throws IOException {
        List<Published> publishes = new ArrayList<>();
        try (InputStream in = Files.newInputStream(publishesFile())) {
            for (Section next = Section.parseDelimitedFrom(in); next != null; next = Section.parseDelimitedFrom(in)) {
                publishes.add(new Published(next, PublishResponse.parseDelimitedFrom(in)));
            }
        }
        return publishes;
    }

    void writePublishes(List<Published> publishes) throws IOException {
        try (OutputStream out = Files.newOutputStream(publishesFile())) {
            for (Published published : publishes) {
                published.section().writeDelimitedTo(out);
                published.response().writeDelimitedTo(out);
            }
        }
    }

    private Path publishesFile() {
        return directory.resolve("publishes.bin");
    }
}
