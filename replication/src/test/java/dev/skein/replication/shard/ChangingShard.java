package dev.skein.replication.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.CountUnreadRequest;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.proto.node.v1.ReadFoldedRequest;
import dev.skein.proto.node.v1.ReadUnreadRequest;
import dev.skein.proto.replication.v1.Cleanup;
import dev.skein.proto.replication.v1.GoneMessage;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.shard.change.GoneQueue;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.Errors;
import java.util.ArrayList;
import java.util.List;

/** A shard with changes, and a leader's cleanup on request. */
final class ChangingShard {
    final DeletingShard commands;
    final TestShard shard;
    private final GoneQueue queue = new GoneQueue();
    private final GoneQueue obsolete = GoneQueue.ofObsolete();

    ChangingShard(long epoch) {
        this(epoch, true);
    }

    ChangingShard(long epoch, boolean enabled) {
        this(epoch, enabled, FeatureLevel.SUPPORTED);
    }

    ChangingShard(long epoch, boolean enabled, int level) {
        commands = new DeletingShard(epoch, level);
        shard = commands.shard;
        shard.policy(policy -> policy.clearRetention().setChanges(enabled));
    }

    static MessageBody.Builder message(String user, String text) {
        return MessageBody.newBuilder().setUser(user).setPayload(ByteString.copyFromUtf8(text));
    }

    /** The text is the payload or the reaction. */
    static MessageBody.Builder change(String user, String kind, long target, String text) {
        Change.Builder change = Change.newBuilder()
                .setKind(ChangeKinds.parse(kind).orElseThrow())
                .setTarget(target);
        return message(user, ChangeKinds.isRevision(change.getKind()) ? text : "")
                .setChange(change.setReaction(ChangeKinds.isReaction(change.getKind()) ? text : ""));
    }

    /** The serial, with "=" before that of a duplicate, or the reason. */
    static String describe(PublishOutcome outcome) {
        if (outcome instanceof PublishOutcome.Refused refused) {
            return Errors.shortName(refused.error().getReason());
        }
        Receipt receipt = TestShard.receipts(outcome).get(0);
        return (receipt.getDuplicate() ? "=" : "") + receipt.getSerial();
    }

    String send(MessageBody.Builder body) {
        return sendAll(List.of(body)).get(0);
    }

    /** In one entry. */
    List<String> sendAll(List<MessageBody.Builder> bodies) {
        ShardEntry.Builder entry = ShardEntry.newBuilder();
        bodies.forEach(body -> entry.addSections(TestShard.bodies(body.build().toByteString())));
        return shard.apply(entry).stream().map(ChangingShard::describe).toList();
    }

    /** Returns whether more is due. */
    boolean cleanUpOnce(int budget) {
        List<GoneMessage> gone = shard.machine.housekeeping().gone(queue, shard.now);
        shard.apply(ShardEntry.newBuilder()
                .setCleanup(Cleanup.newBuilder()
                        .setBudget(budget)
                        .addAllGone(gone)
                        .addAllObsolete(obsolete())
                        .addTrimChannels(TestShard.ROOM)));
        return !shard.machine.housekeeping().gone(queue, shard.now).isEmpty()
                || !obsolete().isEmpty();
    }

    private List<GoneMessage> obsolete() {
        return shard.machine
                .housekeeping()
                .gone(obsolete, shard.now - shard.machine.policy().getCompactAfterMs());
    }

    void cleanUp() {
        for (int round = 0; cleanUpOnce(4_096); round++) {
            assertTrue(round < 100, "the cleanup never ends");
        }
    }

    static FoldedHistoryResponse page(TestShard shard, String user, long before, int limit) {
        return shard.machine
                .readFolded(ReadFoldedRequest.newBuilder()
                        .setBytesMax(1 << 20)
                        .setPage(FoldedHistoryRequest.newBuilder()
                                .setChannel(TestShard.ROOM)
                                .setUser(user)
                                .setBefore(before)
                                .setLimit(limit))
                        .build())
                .getPage();
    }

    /** All messages as {@code serial@version text reaction=count}, where a star marks the user's own reactions. */
    static List<String> folded(TestShard shard, String user) {
        List<String> lines = new ArrayList<>();
        long before = 0;
        do {
            FoldedHistoryResponse page = page(shard, user, before, 7);
            lines.addAll(
                    0, page.getMessagesList().stream().map(ChangingShard::line).toList());
            before = page.getBefore();
        } while (before != 0);
        return lines;
    }

    static UnreadCount unread(TestShard shard, String user, int max) {
        return shard.machine
                .countUnread(ReadUnreadRequest.newBuilder()
                        .setUnreadMax(max)
                        .setChannels(CountUnreadRequest.newBuilder()
                                .addChannels(TestShard.ROOM)
                                .setUser(user))
                        .build())
                .get(0);
    }

    private static String line(FoldedMessage folded) {
        StringBuilder line = new StringBuilder(folded.getMessage().getSerial() + "@" + folded.getVersion() + " ");
        line.append(folded.getMessage()
                .getBody()
                .getPayload()
                .concat(ByteString.copyFrom(folded.getAppendsList()))
                .toStringUtf8());
        folded.getReactionsList()
                .forEach(total ->
                        line.append(" " + total.getReaction() + "=" + total.getCount() + (total.getOwn() ? "*" : "")));
        return line.toString();
    }

    void assertFollowedBy(TestShard copy) {
        for (long index = copy.machine.appliedIndex() + 1; index <= shard.machine.appliedIndex(); index++) {
            copy.applyLogged(index);
        }
        assertEquals(shard.machine.digest(), copy.machine.digest());
    }

    long derivedRows() {
        return rows(Keys.ORIGINALS, Keys.CHANGES_BY_TARGET, Keys.CHANGES_BY_USER, Keys.GONE);
    }

    long rows(byte... tables) {
        long rows = 0;
        for (byte table : tables) {
            try (Cursor cursor = shard.store.ascending(Keys.start(table), Keys.end(table))) {
                while (cursor.next()) {
                    rows++;
                }
            }
        }
        return rows;
    }
}
