package dev.skein.replication.shard.channel;

/** What retention has removed since a machine was opened. One thread at a time adds; any thread reads. */
public final class TrimTotals {

    private long runs;
    private long bytes;
    private volatile long shownRuns;
    private volatile long shownBytes;

    void add(Run run) {
        runs++;
        bytes += run.bytes();
    }

    /** Called once the batch is written, so that whoever sees the totals move also sees the removal. */
    public void show() {
        shownRuns = runs;
        shownBytes = bytes;
    }

    public long runs() {
        return shownRuns;
    }

    public long bytes() {
        return shownBytes;
    }
}
