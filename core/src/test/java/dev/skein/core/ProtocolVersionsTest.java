package dev.skein.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class ProtocolVersionsTest {

    private final ProtocolVersions ours = new ProtocolVersions(2, 4);

    @Test
    void bothSidesUseTheNewestCommonVersion() {
        assertEquals(OptionalLong.of(4), ours.agreeWith(ProtocolVersions.ofHello(1, 9)));
        assertEquals(OptionalLong.of(3), ours.agreeWith(ProtocolVersions.ofHello(1, 3)));
        assertEquals(OptionalLong.of(2), ours.agreeWith(ProtocolVersions.ofHello(2, 0)));
    }

    @Test
    void disjointOrReversedRangesHaveNoVersion() {
        assertEquals(OptionalLong.empty(), ours.agreeWith(ProtocolVersions.ofHello(1, 0)));
        assertEquals(OptionalLong.empty(), ours.agreeWith(ProtocolVersions.ofHello(5, 9)));
        assertEquals(OptionalLong.empty(), ours.agreeWith(ProtocolVersions.ofHello(4, 2)));
    }
}
