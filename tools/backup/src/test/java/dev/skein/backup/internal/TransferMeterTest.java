package dev.skein.backup.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.backup.model.BackupProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TransferMeterTest {

    private final AtomicLong nanos = new AtomicLong();
    private final List<BackupProgress> reports = new ArrayList<>();

    @Test
    void concurrentTransfersShareTheRate() {
        TransferMeter meter = new TransferMeter(1_000, reports::add, nanos::get);

        assertEquals(Duration.ofMillis(500).toNanos(), meter.count(0.25, 1, 500));
        assertEquals(Duration.ofSeconds(2).toNanos(), meter.count(0.25, 2, 1_500));
        assertEquals(new BackupProgress(0.5, 3, 2_000), reports.get(1));
    }

    @Test
    void aLongPauseEarnsOnlyAShortBurst() {
        TransferMeter meter = new TransferMeter(1_000, reports::add, nanos::get);
        nanos.set(Duration.ofHours(1).toNanos());

        assertEquals(Duration.ofMillis(900).toNanos(), meter.count(0, 0, 1_000));
    }

    @Test
    void withoutALimitNothingWaits() {
        assertEquals(0, new TransferMeter(0, reports::add, nanos::get).count(0, 0, 1L << 40));
    }
}
