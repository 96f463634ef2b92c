package dev.skein.replication.simulation;

import com.google.protobuf.ByteString;
import dev.skein.core.testing.History;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.replication.ChannelExtent;

/**
 * Purges a channel of its own again and again, each time with a notice, and repeats each request until it is answered.
 * So request n must remove exactly notice n - 1 and publish notice n, however often and late its copies arrive.
 */
final class SimulatedModerator {

    private static final String CHANNEL = "default:moderated";

    private final SimulatedWorld world;
    private long sent;
    private long answered;

    SimulatedModerator(SimulatedWorld world) {
        this.world = world;
    }

    /** Sends the open request again, or else the next one if it may. */
    void act(boolean mayBegin) {
        sent += isDone() && mayBegin ? 1 : 0;
        if (isDone()) {
            return;
        }
        long number = sent;
        ByteString id = ByteString.copyFromUtf8("purge-" + number);
        Removal purge = Removal.newBuilder()
                .setChannel(CHANNEL)
                .setFirstSerial(1)
                .setLastSerial(Long.MAX_VALUE)
                .setRequestId(id)
                .build();
        world.send(purge, MessageBody.newBuilder().setPayload(id).build().toByteString(), result -> {
            History.check(
                    result.getNoticeSerial() == number && result.getMessages() == Math.min(1, number - 1),
                    () -> "purge " + number + ": " + result);
            answered = Math.max(answered, number);
        });
    }

    boolean isDone() {
        return answered == sent;
    }

    void checkEnd(SimulatedReplica replica) {
        ChannelExtent extent = replica.machine().extent(CHANNEL);
        History.check(
                extent.firstSerial() == Math.max(1, sent) && extent.lastSerial() == sent,
                () -> replica.node() + " has " + extent + " after " + sent + " purges");
    }
}
