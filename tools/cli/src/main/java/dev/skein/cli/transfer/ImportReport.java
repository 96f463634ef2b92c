package dev.skein.cli.transfer;

import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.core.text.Printable;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Counts what an import does, lists what it skips, and shows its progress. Thread-safe. */
final class ImportReport {

    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Output output;
    private long printedNanos = System.nanoTime();
    private long read;
    private long rooms;
    private long messages;
    private long present;
    private long skipped;
    private boolean hasSkippedRoom;

    ImportReport(Output output) {
        this.output = output;
    }

    synchronized void read(Line line) {
        read += line instanceof Line.Message ? 1 : 0;
        showProgress();
    }

    synchronized void room() {
        rooms++;
    }

    synchronized void imported(int count) {
        messages += count;
        showProgress();
    }

    /** An earlier run has imported a message. */
    synchronized void present() {
        present++;
        showProgress();
    }

    synchronized void skip(String what, String why) {
        skipped++;
        output.print(Json.of("skipped", what, "reason", why), Printable.escape("skipped " + what + ": " + why));
    }

    synchronized void skipRoom(String channel, String why) {
        hasSkippedRoom = true;
        skip(channel, why);
    }

    synchronized boolean hasSkippedRoom() {
        return hasSkippedRoom;
    }

    synchronized void finish(boolean dryRun) {
        output.print(
                Json.of(
                        "dryRun",
                        dryRun,
                        "rooms",
                        rooms,
                        "messages",
                        messages,
                        "alreadyImported",
                        present,
                        "skippedCount",
                        skipped),
                String.format(
                        Locale.ROOT,
                        "%s %,d messages into %,d rooms; %,d were there already; skipped: %,d",
                        dryRun ? "would import" : "imported",
                        messages,
                        rooms,
                        present,
                        skipped));
    }

    private void showProgress() {
        if (System.nanoTime() - printedNanos >= PROGRESS_NANOS) {
            printedNanos = System.nanoTime();
            output.note(String.format(
                    Locale.ROOT, "%,d messages read, %,d done, in %,d rooms", read, messages + present, rooms));
        }
    }
}
