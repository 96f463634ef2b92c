package dev.skein.systemtests.faults.environment;

import dev.skein.local.check.Damage;
import java.util.ArrayList;
import java.util.List;

/** What became of nodes with damaged storage. Thread-safe. */
public final class StorageVerdicts {

    private final List<Damage> damages = new ArrayList<>();

    public synchronized void add(Damage damage) {
        damages.add(damage);
    }

    public synchronized List<Damage> all() {
        return List.copyOf(damages);
    }
}
