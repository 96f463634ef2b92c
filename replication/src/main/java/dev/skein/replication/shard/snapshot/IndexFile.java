package dev.skein.replication.shard.snapshot;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies an immutable file with a part of a shard's message index: the rows of the entries with {@code from <
 * index <= to} that were retained when the shard had applied {@code asOf}. Retention only removes rows, so the file
 * serves every snapshot from {@code asOf} on.
 */
record IndexFile(long from, long to, long asOf) {

    private static final Pattern NAME = Pattern.compile("(\\d{1,18})-(\\d{1,18})-(\\d{1,18})\\.idx");

    static Optional<IndexFile> parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.of(new IndexFile(
                        Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))))
                .filter(file -> file.from < file.to
                        && file.to <= file.asOf
                        && file.name().equals(name));
    }

    String name() {
        return from + "-" + to + "-" + asOf + ".idx";
    }
}
