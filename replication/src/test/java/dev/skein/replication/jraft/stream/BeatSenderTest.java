package dev.skein.replication.jraft.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.replication.disk.DiskFitness;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BeatSenderTest {
    @Test
    void theFirstBeatDoesNotWaitForAnInterval() throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            List<LinkFrame.Kind> sent = new ArrayList<>();
            Beats beats = new Beats();
            BeatSender sender =
                    new BeatSender(timer, DiskFitness.WELL, beats, (beat, callback) -> sent.add(beat.kind()));

            for (int group = 1; group <= 2; group++) {
                beats.begin(group, () -> {});
                sender.sendEvery(TimeUnit.DAYS.toNanos(1));
            }

            assertEquals(
                    List.of(LinkFrame.Kind.BEAT),
                    timer.submit(() -> List.copyOf(sent)).get());
        } finally {
            timer.shutdownNow();
        }
    }
}
