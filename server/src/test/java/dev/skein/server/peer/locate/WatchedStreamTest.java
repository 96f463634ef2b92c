package dev.skein.server.peer.locate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.server.loopback.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchedStreamTest {

    private final ManualLoop loop = new ManualLoop();
    private final List<Boolean> silentAtTick = new ArrayList<>();
    private final WatchedStream<String, String> stream = new WatchedStream<>(loop, loop) {
        @Override
        protected void received(String response) {}

        @Override
        protected void ended() {}

        @Override
        protected void tick() {
            silentAtTick.add(isSilent());
            watch();
        }
    };

    @Test
    void aPeerIsSilentAfterThreeUnansweredTicks() {
        stream.watch();
        stream.watch();
        loop.advance(2_000);
        assertEquals(List.of(false, false, false, true), silentAtTick);
    }

    @Test
    void aResponseRestartsTheSilence() {
        stream.watch();
        loop.advance(1_000);
        stream.onNext("heartbeat");
        loop.advance(2_000);
        assertEquals(List.of(false, false, false, false, false, true), silentAtTick);
    }

    @Test
    void aPauseOfThisProcessDoesNotCountAsSilence() {
        stream.watch();
        loop.pause(10_000);
        loop.advance(2_000);
        assertEquals(List.of(false, false, false, false, true), silentAtTick);
    }
}
