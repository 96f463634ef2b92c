package dev.skein.backup.internal.format;

import dev.skein.backup.store.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Writes to a store under a condition, in the form that a probe has found to work. Thread-safe. */
record ConditionalWrites(ObjectStore store, boolean unquoted) {

    static final String PROBE = "probe";

    private static final byte[] CONTENT = {0};

    /** Another writer's probe may change the version meanwhile. */
    private static final int ATTEMPTS = 3;

    /** Some stores ignore conditions without an error. Others match an ETag only without its quotes. */
    static ConditionalWrites probe(ObjectStore store) throws IOException {
        store.write(PROBE, CONTENT);
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            for (boolean unquoted : List.of(false, true)) {
                ConditionalWrites form = new ConditionalWrites(store, unquoted);
                if (form.writeIf(PROBE, CONTENT, store.version(PROBE))) {
                    form.checkRefusals();
                    return form;
                }
            }
        }
        throw new IOException(
                "the store refuses a conditional write with the object's own ETag, with and without quotes"
                        + " (expected: support for If-Match)");
    }

    /** See {@link ObjectStore#writeIf}. */
    boolean writeIf(String key, byte[] bytes, Optional<String> version) throws IOException {
        return store.writeIf(key, bytes, version.map(tag -> unquoted ? tag.replace("\"", "") : tag));
    }

    private void checkRefusals() throws IOException {
        if (writeIf(PROBE, CONTENT, Optional.empty()) || writeIf(PROBE, CONTENT, Optional.of("\"0\""))) {
            throw new IOException(
                    "the store ignores conditional writes (expected: support for If-Match and If-None-Match)");
        }
    }
}
