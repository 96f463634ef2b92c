package dev.skein.server.messaging.publish;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.PublishOutcome.Accepted;
import dev.skein.replication.PublishOutcome.Refused;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SparedShardsTest {

    private static final NodeId NODE = new NodeId("leader");
    private static final ShardId BUSY = new ShardId("default", 0);
    private static final ShardId OTHER = new ShardId("default", 1);

    private final ManualLoop loop = new ManualLoop();
    private final SparedShards spared = new SparedShards(loop);

    @Test
    void aShardIsSparedForHalfTheTimeThatItsLeaderAsksFor() {
        spared.heard(NODE, BUSY, new Refused(Errors.overloaded("too much", 400)));
        loop.advance(50);
        assertEquals(Optional.of(Reason.REASON_OVERLOADED), refusal(BUSY).map(Error::getReason));
        assertEquals(Optional.of(151), refusal(BUSY).map(Error::getRetryAfterMs));
        assertEquals(Optional.empty(), refusal(OTHER));
        assertEquals(Optional.empty(), spared.refusal(new NodeId("next"), BUSY));
        loop.advance(150);
        assertEquals(Optional.empty(), refusal(BUSY));
    }

    @Test
    void onlyOverloadCounts() {
        spared.heard(NODE, BUSY, new Accepted(List.of()));
        spared.heard(NODE, BUSY, new Refused(Errors.of(Reason.REASON_NOT_LEADER, "elsewhere")));
        assertEquals(Optional.empty(), refusal(BUSY));
    }

    private Optional<Error> refusal(ShardId shard) {
        return spared.refusal(NODE, shard).map(Refused::error);
    }
}
