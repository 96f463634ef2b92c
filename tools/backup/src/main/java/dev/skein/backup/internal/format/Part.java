package dev.skein.backup.internal.format;

import dev.skein.proto.backup.v1.FileDigest;
import java.nio.file.NoSuchFileException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An object that holds some whole blocks of a file. Its key names the file's digests before and after them. Checksums
 * are chained, so a key determines its content: no writer can replace another's bytes with different ones.
 */
record Part(String file, FileDigest from, FileDigest to) {
    /** The digest before a file's header. */
    static final FileDigest START = FileDigest.getDefaultInstance();

    private static final Pattern KEY = Pattern.compile("(.+)/(\\d{15})-(\\p{XDigit}{8})_(\\d{15})-(\\p{XDigit}{8})");

    /** Empty for a key that is no part's. */
    static Optional<Part> parse(String text) {
        Matcher key = KEY.matcher(text);
        return key.matches()
                ? Optional.of(new Part(key.group(1), digest(key, 2), digest(key, 4)))
                        .filter(part -> part.from.getBytes() < part.to.getBytes())
                : Optional.empty();
    }

    /**
     * Those of a file's parts that lead from its start to an end, by offset.
     *
     * @param end null for the farthest that can be reached
     */
    static NavigableMap<Long, Part> chain(List<Part> parts, @Nullable FileDigest end) throws NoSuchFileException {
        Map<FileDigest, Part> reached = new HashMap<>();
        FileDigest farthest = START;
        for (Part part : parts.stream()
                .sorted(Comparator.comparingLong((Part each) -> each.to.getBytes())
                        .thenComparing(Part::key))
                .toList()) {
            if (part.from.equals(START) || reached.containsKey(part.from)) {
                reached.putIfAbsent(part.to, part);
                farthest = part.to;
            }
        }
        NavigableMap<Long, Part> chain = new TreeMap<>();
        for (Part part = reached.get(end == null ? farthest : end); part != null; part = reached.get(part.from)) {
            chain.put(part.from.getBytes(), part);
        }
        if (chain.isEmpty()) {
            throw new NoSuchFileException("a part");
        }
        return chain;
    }

    String key() {
        return String.format(
                Locale.ROOT,
                "%s/%015d-%08x_%015d-%08x",
                file,
                from.getBytes(),
                from.getChecksum(),
                to.getBytes(),
                to.getChecksum());
    }

    private static FileDigest digest(Matcher key, int group) {
        return FileDigest.newBuilder()
                .setBytes(Long.parseLong(key.group(group)))
                .setChecksum(Integer.parseUnsignedInt(key.group(group + 1), 16))
                .build();
    }
}
