package dev.skein.systemtests.faults.environment;

import java.util.ArrayList;
import java.util.List;

/** What came of power cuts. Thread-safe. */
public final class PowerOns {

    private final List<PowerOn> all = new ArrayList<>();

    public synchronized void add(PowerOn on) {
        all.add(on);
    }

    public synchronized List<PowerOn> all() {
        return List.copyOf(all);
    }
}
