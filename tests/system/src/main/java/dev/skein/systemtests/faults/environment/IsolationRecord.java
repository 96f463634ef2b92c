package dev.skein.systemtests.faults.environment;

import java.util.ArrayList;
import java.util.List;

/** How slow consumers were let go. Thread-safe. */
public final class IsolationRecord {

    private final List<String> reasons = new ArrayList<>();

    public synchronized void ended(String reason) {
        reasons.add(reason);
    }

    public synchronized List<String> reasons() {
        return List.copyOf(reasons);
    }
}
