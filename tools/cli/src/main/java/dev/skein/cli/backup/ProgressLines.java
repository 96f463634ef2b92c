package dev.skein.cli.backup;

import dev.skein.backup.model.BackupProgress;
import dev.skein.cli.output.Output;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Prints progress on standard error, once a second at first and then ever less often. One thread at a time. */
final class ProgressLines implements Consumer<BackupProgress> {

    private static final long INTERVAL_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long INTERVAL_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final Output output;
    private final long startNanos = System.nanoTime();
    private long printedNanos = startNanos;
    private long printedBytes;
    private volatile boolean begun;

    ProgressLines(Output output) {
        this.output = output;
    }

    /** Runs the operation. If it fails part of the way, also prints how to go on. */
    <T> T run(Supplier<T> operation, String advice) {
        try {
            return operation.get();
        } catch (RuntimeException failed) {
            if (begun) {
                output.note(advice);
            }
            throw failed;
        }
    }

    /** A size for people, with one decimal. */
    static String size(double bytes) {
        List<String> units = List.of("KiB", "MiB", "GiB", "TiB");
        int unit = 0;
        double amount = bytes / 1024;
        for (; amount >= 1024 && unit < units.size() - 1; unit++) {
            amount /= 1024;
        }
        return String.format(Locale.ROOT, "%.1f %s", amount, units.get(unit));
    }

    @Override
    public void accept(BackupProgress progress) {
        begun = progress.bytes() > 0;
        long now = System.nanoTime();
        long interval = Math.max(INTERVAL_NANOS_MIN, Math.min(INTERVAL_NANOS_MAX, (now - startNanos) / 10));
        if (now - printedNanos < interval) {
            return;
        }
        output.note(String.format(
                Locale.ROOT,
                "%3d%%  %,d messages  %s  %s/s",
                (int) (progress.fraction() * 100),
                progress.messages(),
                size((double) progress.bytes()),
                size((progress.bytes() - printedBytes) * 1e9 / (now - printedNanos))));
        printedNanos = now;
        printedBytes = progress.bytes();
    }
}
