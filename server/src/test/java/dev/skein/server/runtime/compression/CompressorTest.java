package dev.skein.server.runtime.compression;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CompressorTest {

    /** Repeats of it are found only by the long history. */
    private static final int NOISE_BYTES = Compressor.BUSY_BYTES / 4;

    @Test
    void aBusyStreamGetsALongHistory() {
        assertTrue(sizeOfRepeatedNoise(0) < NOISE_BYTES / 10);
    }

    @Test
    void aSlowStreamKeepsItsShortHistory() {
        assertTrue(sizeOfRepeatedNoise(Compressor.PERIOD_NANOS / 2) >= NOISE_BYTES);
    }

    private static int sizeOfRepeatedNoise(long pauseNanos) {
        byte[] noise = new byte[NOISE_BYTES];
        new Random(1).nextBytes(noise);
        ByteBuf input = ByteBufAllocator.DEFAULT.directBuffer().writeBytes(noise);
        int size = 0;
        try (Compressor compressor = new Compressor(0)) {
            for (int i = 0; i < 10; i++) {
                ByteBuf output = compressor.compress(input, ByteBufAllocator.DEFAULT, i * pauseNanos);
                size = output.readableBytes();
                output.release();
            }
        }
        input.release();
        return size;
    }
}
