package dev.skein.server.messaging.publish;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.ByteBudget;
import dev.skein.core.ShardId;
import dev.skein.proto.client.v1.Section;
import dev.skein.wire.SectionView;
import org.junit.jupiter.api.Test;

class PublishSharesTest {

    private static final long EVE = 1;
    private static final long BOB = 3;

    private final ByteBudget node = new ByteBudget(10 << 20);
    private final PublishShares shares = new PublishShares(node);

    @Test
    void aUserWhoFillsTheirShareOfAShardLeavesOthersAndOtherShardsAlone() {
        CheckedPublish publish = publish(0, 10);
        int taken = 0;
        while (shares.take(EVE, publish) == null) {
            taken++;
        }

        assertEquals(PublishShares.PUBLISHES_MAX, taken);
        assertNull(shares.take(BOB, publish));
        assertNull(shares.take(EVE, publish(1, 10)));
        shares.release(EVE, publish);
        assertNull(shares.take(EVE, publish));
    }

    @Test
    void theHeaviestUserIsRefusedBeforeTheNodeIsFull() {
        int shard = 0;
        while (node.take(500_000) && shares.take(EVE, publish(shard, 500_000)) == null) {
            shard++;
        }

        assertTrue(node.max() - node.taken() > 1 << 20);
        assertNotNull(shares.take(EVE, publish(shard, 500_000)));
        assertNull(shares.take(BOB, publish(shard, 500_000)));
    }

    private static CheckedPublish publish(int shard, int bytes) {
        Section.Builder section = Section.newBuilder();
        section.addChannelsBuilder()
                .setChannel("chat:a")
                .addMessagesBuilder()
                .setPayload(ByteString.copyFrom(new byte[bytes]));
        return new CheckedPublish(new ShardId("chat", shard), SectionView.of(section), false, 1_000);
    }
}
