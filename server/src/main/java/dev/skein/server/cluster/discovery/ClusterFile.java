package dev.skein.server.cluster.discovery;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.Directories;
import dev.skein.proto.replication.v1.DiscoverResponse;
import dev.skein.replication.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file in the data directory that holds the cluster's founding and its last known nodes: a CRC-32C, then a {@link
 * DiscoverResponse}. Every other node has the same information, so a damaged file is treated as missing.
 */
final class ClusterFile {

    static final String NAME = "cluster.pb";

    private static final Logger log = LoggerFactory.getLogger(ClusterFile.class);

    private final Path directory;
    private final Path file;

    ClusterFile(Path directory) {
        this.directory = directory;
        this.file = directory.resolve(NAME);
    }

    Optional<DiscoverResponse> read() {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            if (bytes.remaining() < Integer.BYTES || bytes.getInt() != checksum(bytes.duplicate())) {
                throw new InvalidProtocolBufferException("wrong checksum");
            }
            return Optional.of(DiscoverResponse.parseFrom(bytes));
        } catch (IOException unusable) {
            log.warn("ignoring {}: {}", file, unusable.toString());
            return Optional.empty();
        }
    }

    void write(DiscoverResponse cluster) throws IOException {
        byte[] body = cluster.toByteArray();
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + body.length)
                .putInt(checksum(ByteBuffer.wrap(body)))
                .put(body);
        Path unfinished = Directories.create(directory).resolve(NAME + ".new");
        DurableFiles.write(unfinished, bytes.array());
        DurableFiles.replace(unfinished, file);
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
