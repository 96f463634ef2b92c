package dev.skein.server.access.keys;

import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last good key set of one source. Logs each change, and each new problem once. Thread-safe. */
final class CurrentKeys {

    private static final Logger log = LoggerFactory.getLogger(CurrentKeys.class);

    private final String source;
    private final Runnable onChange;
    private volatile KeySet set;
    private boolean announced;
    private String problem = "";

    CurrentKeys(String source, KeySet initial, Runnable onChange) {
        this.source = source;
        this.set = initial;
        this.onChange = onChange;
    }

    KeySet get() {
        return set;
    }

    /** Replaces the set. The order of its keys does not count as a change. */
    void set(KeySet loaded) {
        boolean changed = !Set.copyOf(loaded.keys()).equals(Set.copyOf(set.keys()));
        set = loaded;
        if (changed) {
            onChange.run();
        }
    }

    /** Loads the provider's keys and logs the outcome. Returns whether it succeeded. */
    boolean refresh(KeyProvider provider) {
        KeySet before = set;
        try {
            provider.load();
            logLoaded(before);
            return true;
        } catch (AccessFileException failed) {
            logProblem(String.valueOf(failed.getMessage()));
            return false;
        }
    }

    private synchronized void logLoaded(KeySet before) {
        boolean same = Set.copyOf(before.keys()).equals(Set.copyOf(set.keys()))
                && before.notes().size() == set.notes().size();
        if (!announced || !same || !problem.isEmpty()) {
            log.info("{}: verifying tokens with {}", source, set.keys());
            set.notes().forEach(note -> log.warn("{}: {}", source, note));
        }
        announced = true;
        problem = "";
    }

    private synchronized void logProblem(String latest) {
        if (!latest.equals(problem)) {
            log.warn(
                    "{}; {}",
                    latest,
                    set.keys().isEmpty()
                            ? "its tokens are refused until this is fixed"
                            : "the previous keys stay in use");
        }
        problem = latest;
    }
}
