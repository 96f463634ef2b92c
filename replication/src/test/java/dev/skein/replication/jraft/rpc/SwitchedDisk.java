package dev.skein.replication.jraft.rpc;

import dev.skein.replication.disk.DiskFitness;

/** A disk whose states a test chooses. */
final class SwitchedDisk implements DiskFitness {

    volatile boolean stalled;
    volatile boolean full;
    volatile int syncMillis;

    @Override
    public int syncMillis() {
        return syncMillis;
    }

    @Override
    public boolean takesRequests() {
        return !stalled;
    }

    @Override
    public boolean takesEntries() {
        return !full;
    }

    @Override
    public boolean mayLead() {
        return !stalled;
    }

    @Override
    public boolean mayStand() {
        return !stalled;
    }

    @Override
    public boolean wantsLeadership() {
        return !stalled && !full;
    }

    @Override
    public boolean hasRoomToMakeRoom(long bytes) {
        return !full;
    }
}
