package dev.skein.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.PatternPosition;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PatternTokenTest {

    private final Random random = new Random(1);

    @Test
    void theLargestTokenFitsItsLimit() {
        PatternToken token = token(1_024, () -> position(random.nextLong(), Long.MAX_VALUE, Long.MAX_VALUE));

        assertEquals(Optional.of(token), PatternToken.decode(token.encode()));
    }

    @Test
    void theTokenOfABusyNamespaceIsSmall() {
        int size = busy().encode().size();

        assertTrue(size <= 350, size + " bytes");
    }

    @Test
    void everyChangedOrMissingByteIsNoticed() {
        ByteString token = busy().encode();
        for (int i = 0; i < token.size(); i++) {
            byte[] changed = token.toByteArray();
            changed[i] ^= 1;
            assertEquals(Optional.empty(), PatternToken.decode(ByteString.copyFrom(changed)));
            assertEquals(Optional.empty(), PatternToken.decode(token.substring(0, i)));
        }
    }

    @Test
    void tokensOfChannelsAndPatternsAreNotMistakenForEachOther() {
        assertEquals(Optional.empty(), PatternToken.decode(ResumeTokens.encode("cluster", "chat:room", 1, 2)));
        assertEquals(Optional.empty(), ResumeTokens.decode(busy().encode()));
    }

    private PatternToken busy() {
        return token(24, () -> position(0x5EED5EED5EED5EEDL, 100_000_000, 60_000));
    }

    private PatternPosition position(long epoch, long numbersMax, long millisMax) {
        return PatternPosition.newBuilder()
                .setEpoch(epoch)
                .setIndex(random.nextLong(numbersMax))
                .setShardSerial(random.nextLong(numbersMax))
                .setTimeMs(random.nextLong(millisMax))
                .build();
    }

    private static PatternToken token(int shards, Supplier<PatternPosition> position) {
        List<PatternPosition> positions =
                Stream.generate(position).limit(shards).toList();
        return new PatternToken("0123456789abcdef", "chat:room.*", positions);
    }
}
