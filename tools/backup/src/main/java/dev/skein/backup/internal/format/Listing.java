package dev.skein.backup.internal.format;

import dev.skein.backup.store.ObjectStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The objects below a prefix.
 *
 * @param parts by file
 * @param whole the other keys. A copy of a directory has each file as one object, under the file's own name
 */
record Listing(Map<String, List<Part>> parts, Set<String> whole) {

    static Listing of(ObjectStore store, String prefix) throws IOException {
        Listing listing = new Listing(new HashMap<>(), new HashSet<>());
        try (Stream<String> keys = store.list(prefix)) {
            keys.forEach(key -> Part.parse(key)
                    .ifPresentOrElse(
                            part -> listing.parts
                                    .computeIfAbsent(part.file(), file -> new ArrayList<>())
                                    .add(part),
                            () -> listing.whole.add(key)));
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
        return listing;
    }

    List<Part> partsOf(String file) {
        return parts.getOrDefault(file, List.of());
    }

    /** The key of a file's content, if that is one object. */
    Optional<String> onlyObject(String file) {
        List<Part> all = partsOf(file);
        if (whole.contains(file)) {
            return all.isEmpty() ? Optional.of(file) : Optional.empty();
        }
        return all.size() == 1 && all.get(0).from().equals(Part.START)
                ? Optional.of(all.get(0).key())
                : Optional.empty();
    }
}
