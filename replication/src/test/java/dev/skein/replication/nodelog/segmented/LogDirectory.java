package dev.skein.replication.nodelog.segmented;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.FileTree;
import dev.skein.core.TimeSource;
import dev.skein.replication.nodelog.NodeLogConfig;
import dev.skein.replication.nodelog.NodeLogFailedException;
import dev.skein.replication.nodelog.ReclaimConditions;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.datadir.AppendFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A log's directory that tests open, copy as a crash would leave it, and damage. Maintenance runs only when asked. */
public final class LogDirectory {

    public static final StorageId STORAGE = new StorageId(0x1234_5678_9abc_def0L, 42);

    public final Path path;
    final MetricRegistry metrics = new MetricRegistry();
    public NodeLogConfig config;

    /** As at feature level 2. */
    boolean anyOrder;

    public LogDirectory(Path path) {
        this.path = path;
        NodeLogConfig standard = NodeLogConfig.in(path);
        this.config = new NodeLogConfig(
                path, 4 << 10, standard.syncInterval(), Duration.ofHours(1), standard.indexFromBytes());
    }

    public SegmentedNodeLog open() {
        return open(STORAGE, AppendFile::open, failure -> {});
    }

    SegmentedNodeLog open(StorageId storage, AppendFile.Opener opener, Consumer<NodeLogFailedException> onFailure) {
        var parts = new SegmentedNodeLog.Parts(storage, TimeSource.system(), onFailure, opener);
        SegmentedNodeLog log = SegmentedNodeLog.open(config, parts, metrics);
        log.reclaimUnder(new ReclaimConditions(() -> anyOrder, () -> false));
        return log;
    }

    /** The files as they are now, as after a kill of the process. */
    public LogDirectory crashed(Path copy) {
        try {
            FileTree.delete(copy);
            copy(path, copy);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        LogDirectory directory = new LogDirectory(copy);
        directory.config =
                directory.config.withSegmentBytes(config.segmentBytes()).withIndexFromBytes(config.indexFromBytes());
        directory.anyOrder = anyOrder;
        return directory;
    }

    private static void copy(Path from, Path to) throws IOException {
        try {
            Files.copy(from, to);
        } catch (NoSuchFileException compactedAway) {
            return;
        }
        if (Files.isDirectory(from)) {
            try (Stream<Path> files = Files.list(from)) {
                for (Path file : files.toList()) {
                    copy(file, to.resolve(file.getFileName()));
                }
            }
        }
    }

    public List<Path> segments() {
        try (Stream<Path> files = Files.list(path)) {
            return new ArrayList<>(files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    public static byte[] bytes(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    public static void write(Path file, byte[] bytes) {
        try {
            Files.write(file, bytes);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void syncEvery(Duration interval) {
        config = new NodeLogConfig(
                config.directory(), config.segmentBytes(), interval, config.reclaimInterval(), config.indexFromBytes());
    }
}
