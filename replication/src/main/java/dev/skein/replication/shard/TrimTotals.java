package dev.skein.replication.shard;

/** What retention has removed since a machine was opened. One thread at a time adds; any thread reads. */
final class TrimTotals {

    private long runs;
    private long bytes;
    private volatile long shownRuns;
    private volatile long shownBytes;

    void add(Run run) {
        runs++;
        bytes += run.bytes();
    }

    /** Called once the batch is written, so that whoever sees the totals move also sees the removal. */
    void show() {
        shownRuns = runs;
        shownBytes = bytes;
    }

    long runs() {
        return shownRuns;
    }

    long bytes() {
        return shownBytes;
    }
}
