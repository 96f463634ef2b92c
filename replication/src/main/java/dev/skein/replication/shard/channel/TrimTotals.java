package dev.skein.replication.shard.channel;

/** What retention has removed since a machine was opened. One thread at a time adds; any thread reads. */
public final class TrimTotals {

    private long runs;
    private volatile long shownRuns;

    void add() {
        runs++;
    }

    /** Called once the batch is written, so that whoever sees the totals move also sees the removal. */
    public void show() {
        shownRuns = runs;
    }

    public long runs() {
        return shownRuns;
    }
}
