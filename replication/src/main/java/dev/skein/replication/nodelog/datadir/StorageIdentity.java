package dev.skein.replication.nodelog.datadir;

import dev.skein.core.NodeId;
import dev.skein.replication.Mutation;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.disk.Crc32c;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.StorageRefusedException;
import dev.skein.replication.nodelog.StorageRefusedException.Reason;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Whose a data directory is, as its identity file says it: readable lines, the last one a checksum of the others. */
public record StorageIdentity(String cluster, String node, StorageId id, long incarnation, int featureLevel) {

    /** The part of the file that every version keeps: the first line and the checksum. */
    private static final Pattern ENVELOPE =
            Pattern.compile("(skein-storage ([1-9]\\d{0,8})\n.*\n)crc32c ([0-9a-f]{8})\n", Pattern.DOTALL);

    private static final Pattern FORM = Pattern.compile(
            "(skein-storage [1-9]\\d{0,8}\ncluster ([^\n]+)\nnode ([^\n]+)\nstorage ([0-9a-f]{32})\nincarnation (\\d{1,18})\n)crc32c ([0-9a-f]{8})\n");

    public static StorageIdentity parse(Path directory, String text) {
        Matcher envelope = ENVELOPE.matcher(text);
        boolean intact = envelope.matches() && envelope.group(3).equals(checksum(envelope.group(1)));
        int level = intact ? Integer.parseInt(envelope.group(2)) : 0;
        UnsupportedFormatException.checkLevel("data directory " + directory, level);
        Matcher form = FORM.matcher(text);
        if (!intact || !form.matches()) {
            throw new StorageRefusedException(
                    Reason.DAMAGED_IDENTITY, "dataDirectory: " + directory + " (expected: an undamaged identity file)");
        }
        return new StorageIdentity(
                form.group(2), form.group(3), StorageId.parse(form.group(4)), Long.parseLong(form.group(5)), level);
    }

    /** The file's version is the feature level, so a release that does not support the level refuses the directory. */
    StorageIdentity withFeatureLevel(int level) {
        return new StorageIdentity(cluster, node, id, incarnation, level);
    }

    public String text() {
        String lines = "skein-storage " + featureLevel + "\ncluster " + cluster + "\nnode " + node + "\nstorage " + id
                + "\nincarnation " + incarnation + "\n";
        return lines + "crc32c " + checksum(lines) + "\n";
    }

    void requireOwner(Path directory, String wantedCluster, NodeId wantedNode) {
        if (!cluster.equals(wantedCluster)) {
            throw new StorageRefusedException(
                    Reason.OTHER_CLUSTER,
                    "dataDirectory: " + directory + " of cluster " + cluster + " (expected: cluster " + wantedCluster
                            + ")");
        }
        if (!node.equals(wantedNode.value()) && !Mutation.OWNER_UNCHECKED.isOn()) {
            throw new StorageRefusedException(
                    Reason.OTHER_NODE,
                    "dataDirectory: " + directory + " of node " + node + " (expected: node " + wantedNode + ")");
        }
    }

    private static String checksum(String lines) {
        return String.format("%08x", Crc32c.of(StandardCharsets.ISO_8859_1.encode(lines)));
    }
}
