package dev.skein.replication.jraft.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.proto.replication.v1.Beat;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.replication.disk.DiskFitness;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BeatSenderTest {
    @Test
    void theLastBeatForAnAwakeGroupPromisesNoOther() throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            BlockingQueue<RaftMessage> sent = new LinkedBlockingQueue<>();
            BeatSender sender =
                    new BeatSender(timer, DiskFitness.WELL, new Beats(), (beat, callback) -> sent.add(beat));

            sender.sendEvery(TimeUnit.MILLISECONDS.toNanos(5), TimeUnit.DAYS.toNanos(1));
            assertEquals(5, Beat.parseFrom(sent.take().body()).getNextMillis());
            assertEquals(5, Beat.parseFrom(sent.take().body()).getNextMillis());
            sender.sendEvery(TimeUnit.MILLISECONDS.toNanos(5), 0);

            int next;
            do {
                next = Beat.parseFrom(sent.take().body()).getNextMillis();
            } while (next == 5);
            assertEquals(0, next);
        } finally {
            timer.shutdownNow();
        }
    }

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
