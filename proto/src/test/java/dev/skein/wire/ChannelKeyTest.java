package dev.skein.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ChannelKeyTest {

    @Test
    void isTheSameWhereverItsBytesLie() {
        for (String name : new String[] {"default:room", "default:größe", ""}) {
            byte[] around = ("<<" + name + ">").getBytes(StandardCharsets.UTF_8);
            ChannelKey key = ChannelKey.of(around, 2, around.length - 1);
            assertEquals(ChannelKey.of(name), key);
            assertEquals(ChannelKey.of(name).checksum(), key.checksum());
            assertEquals(name, key.toString());
        }
    }

    @Test
    void bytesThatAreNoUtf8CountAsTheTextTheyDecodeTo() {
        assertEquals(ChannelKey.of("a\uFFFD"), ChannelKey.of(new byte[] {'a', (byte) 0xC3}, 0, 2));
    }

    @Test
    void namesWithTheSameChecksumOrBeginningDiffer() {
        ChannelKey one = ChannelKey.of("default:vrsvxkqp");
        ChannelKey other = ChannelKey.of("default:edknxurb");
        assertEquals(one.checksum(), other.checksum());
        assertNotEquals(one, other);
        assertNotEquals(0, one.compareTo(other));
        assertNotEquals(ChannelKey.of("default:ab"), ChannelKey.of("default:a"));
    }

    @Test
    void neverLooksBeyondItsEnd() {
        byte[] bytes = {'a', 'b', 'c'};
        assertTrue(ChannelKey.of(bytes, 0, 2).startsWith(bytes, 0, 2));
        assertFalse(ChannelKey.of(bytes, 0, 2).startsWith(bytes, 0, 3));
    }

    @Test
    void onlyPrintableAsciiIsPlain() {
        for (int value = 0; value < 256; value++) {
            ChannelKey key = ChannelKey.of(new byte[] {'a', (byte) value, 'a'}, 0, 3);
            assertEquals(value >= 0x20 && value < 0x7F, key.isPlain(), "byte " + value);
        }
    }
}
