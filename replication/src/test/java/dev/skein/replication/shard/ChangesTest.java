package dev.skein.replication.shard;

import static dev.skein.replication.shard.ChangingShard.change;
import static dev.skein.replication.shard.ChangingShard.folded;
import static dev.skein.replication.shard.ChangingShard.message;
import static dev.skein.replication.shard.ChangingShard.unread;
import static dev.skein.replication.shard.DeletingShard.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.shard.change.GoneQueue;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ChangesTest {
    private final ChangingShard room = new ChangingShard(1);
    private final TestShard shard = room.shard;

    @Test
    void aConditionalEditNeedsThePresentVersion() {
        room.send(message("ann", "a"));
        MessageBody.Builder edit = change("ann", "edit", 1, "b");
        edit.getChangeBuilder().setExpectedVersion(1);

        assertEquals(List.of("2", "VERSION_CONFLICT"), room.sendAll(List.of(edit, edit)));
    }

    @Test
    void aModeratorStaysTheEditorUntilTheAuthorReplacesTheText() {
        room.sendAll(List.of(message("ann", "a"), change("ann", "append", 1, "b")));
        assertFalse(ChangingShard.page(shard, "", 0, 1).getMessages(0).hasEditor());

        MessageBody.Builder foreign = change("mod", "append", 1, "c");
        foreign.getChangeBuilder().setModerator(true);
        room.sendAll(List.of(foreign, change("ann", "append", 1, "d")));
        assertEquals("mod", ChangingShard.page(shard, "", 0, 1).getMessages(0).getEditor());

        room.send(change("ann", "edit", 1, "e"));
        assertEquals("ann", ChangingShard.page(shard, "", 0, 1).getMessages(0).getEditor());
    }

    @Test
    void aRetriedDeletionGetsItsReceiptAlthoughTheMessageIsGone() {
        room.send(message("ann", "a"));
        MessageBody.Builder delete = change("ann", "delete", 1, "").setMessageId("once");

        assertEquals(List.of("2", "=2"), room.sendAll(List.of(delete, delete)));
    }

    @Test
    void aChangeFromAnUnrelatedEpochIsRefused() {
        room.send(message("ann", "a"));
        MessageBody.Builder edit = change("ann", "edit", 1, "b");
        edit.getChangeBuilder().setEpoch(1);
        shard.apply(ShardEntry.newBuilder().setNewEpoch(2));
        room.send(message("ann", "new"));

        assertEquals("3", room.send(edit));
        edit.getChangeBuilder().setTarget(2);
        assertEquals("TARGET_NOT_FOUND", room.send(edit));
    }

    @Test
    void deletingAMessageErasesItsEditsAppendsAndReactions() {
        room.sendAll(List.of(message("bob", "kept"), message("ann", "secret 1")));
        room.send(change("ann", "edit", 2, "secret 2"));
        room.send(change("ann", "append", 2, "secret 3"));
        room.send(change("bob", "react", 2, "secret 4"));

        room.send(change("ann", "delete", 2, ""));
        room.commands.erase(shard.now);

        assertFalse(room.commands.logHolds("secret"));
        assertEquals(List.of("1@1 kept"), folded(shard, ""));
        assertEquals(2, room.derivedRows(), "those of the kept message and of the deletion");
    }

    @Test
    void aPageEndsOnceItHasReadMuchMoreThanItReturns() {
        for (int i = 0; i < 30; i++) {
            String serial = room.send(message("eve", "x".repeat(200_000)));
            room.send(change("eve", "edit", Long.parseLong(serial), "y"));
        }

        assertEquals(21, ChangingShard.page(shard, "", 0, 50).getMessagesCount());
        assertEquals(30, folded(shard, "").size());
    }

    @Test
    void limitsRefuseAChangeButNeverADeletion() {
        room.sendAll(List.of(message("ann", ""), message("ann", "")));
        room.sendAll(IntStream.range(0, Limits.REACTION_KINDS_MAX)
                .mapToObj(i -> change("u" + i, "react", 1, "r" + i))
                .toList());
        room.sendAll(Collections.nCopies(Limits.REVISIONS_MAX, change("ann", "append", 1, "x")));
        room.send(change("ann", "append", 2, "x".repeat(Limits.APPENDED_BYTES_MAX)));

        assertEquals(
                Collections.nCopies(3, "TOO_MANY_CHANGES"),
                room.sendAll(List.of(
                        change("bob", "react", 1, "new"),
                        change("ann", "append", 1, "x"),
                        change("ann", "append", 2, "x"))));
        room.send(change("ann", "delete", 1, ""));
        assertFalse(room.commands.texts().contains("x"));
        assertTrue(shard.machine.housekeeping().hasOrphans(new GoneQueue(), shard.now));
        room.cleanUp();
        assertEquals(3, room.commands.texts().size());
    }

    @Test
    void anEditAtTheLimitReplacesTheEarlierParts() throws IOException {
        room.sendAll(List.of(message("ann", "start"), change("bob", "react", 1, "+")));
        room.sendAll(Collections.nCopies(Limits.REVISIONS_MAX - 1, change("ann", "append", 1, "part")));
        TestShard copy = shard.copy();

        room.sendAll(List.of(
                change("ann", "append", 1, "part"),
                change("ann", "edit", 1, "whole"),
                change("ann", "append", 1, "!")));

        room.assertFollowedBy(copy);
        for (TestShard replica : List.of(shard, copy, shard.copy())) {
            assertEquals(List.of("1@8196 whole! +=1"), folded(replica, ""));
        }
        assertEquals(List.of("start", "", "whole", "!"), room.commands.texts());
        assertEquals(5, room.derivedRows());
    }

    @Test
    void oneUserLeavesReactionsForOthers() {
        room.send(message("ann", "a"));
        List<String> outcomes = room.sendAll(IntStream.range(0, 100)
                .mapToObj(i -> change("eve", "react", 1, "r" + i))
                .toList());

        assertEquals(32, outcomes.indexOf("TOO_MANY_CHANGES"));
        assertEquals("34", room.send(change("bob", "react", 1, "+")));
        assertEquals("35", room.send(change("eve", "react", 1, "+")));
    }

    @Test
    void aRangeSparesTheChangesOfOtherMessages() {
        room.sendAll(List.of(
                message("ann", "card"),
                message("eve", "spam"),
                change("ann", "edit", 1, "hidden"),
                change("eve", "edit", 2, "spam"),
                change("bob", "read", 2, ""),
                message("eve", "spam")));

        assertEquals(3, room.commands.remove(range(2, 6)).getMessages());
        assertEquals(List.of("1@3 hidden"), folded(shard, ""));
        assertEquals(2, unread(shard, "bob", 10).getRead());
        room.commands.erase(shard.now);
        assertFalse(room.commands.logHolds("spam"));

        room.commands.remove(range(3, 3));
        assertEquals(List.of("1@1 card"), folded(shard, ""));
    }

    @Test
    void aDeletionCanBeRepeatedOnlyForASerialThatIsGone() {
        room.sendAll(List.of(message("bob", "a"), message("ann", "b"), change("ann", "delete", 2, "")));
        MessageBody.Builder again = change("", "delete", 2, "");
        again.getChangeBuilder().setModerator(true);
        assertEquals("TARGET_NOT_FOUND", room.send(again));

        again.getChangeBuilder().setEvenIfGone(true);
        assertEquals("4", room.send(again));
        again.getChangeBuilder().setTarget(3);
        assertEquals("TARGET_NOT_FOUND", room.send(again));
    }

    @Test
    void levelSevenKeepsItsLimitsAndRanges() {
        ChangingShard old = new ChangingShard(1, true, FeatureLevel.COMBINED);
        old.send(message("ann", "a"));
        old.sendAll(IntStream.range(0, Limits.REACTION_KINDS_MAX)
                .mapToObj(i -> change("eve", "react", 1, "r" + i))
                .toList());
        old.sendAll(Collections.nCopies(Limits.REVISIONS_MAX, change("ann", "append", 1, "x")));

        assertEquals("TOO_MANY_CHANGES", old.send(change("bob", "react", 1, "+")));
        assertEquals("TOO_MANY_CHANGES", old.send(change("ann", "edit", 1, "b")));
        assertEquals(2, old.commands.remove(range(2, 3)).getMessages());
    }

    @Test
    void aLargePurgeEndsTheSameOnAReplicaThatLoadsASnapshotInBetween() throws IOException {
        for (int entry = 0; entry < 200; entry++) {
            room.sendAll(Collections.nCopies(49, message("ann", "old")));
            room.send(change("u" + entry, "react", 50L * Math.min(entry, 60) + 1, "+"));
        }
        room.send(message("ann", "new"));
        room.send(change("ann", "edit", 3_001, "late"));
        room.send(change("bob", "react", 3_001, "+"));
        assertEquals(
                Reason.REASON_INVALID_ARGUMENT,
                room.commands.refusal(ShardEntry.newBuilder().setRemoval(range(2, 10_000))));

        room.commands.remove(range(1, 10_000));
        assertTrue(shard.machine.housekeeping().hasOrphans(new GoneQueue(), shard.now));
        TestShard copy = room.shard.copy();
        assertEquals("TARGET_NOT_FOUND", room.send(change("ann", "edit", 3_001, "x")));
        assertEquals(List.of("10001@10001 new"), folded(shard, ""));
        room.cleanUp();

        room.assertFollowedBy(copy);
        assertEquals(List.of("new"), room.commands.texts());
        assertEquals(1, room.derivedRows());
    }

    @Test
    void changesDoNotCountTowardsTheLimitOfMessages() {
        shard.policy(policy -> policy.setRetention(Retention.newBuilder().setMessagesPerChannel(2)));
        room.send(message("ann", "a"));
        room.send(message("ann", "b"));
        for (int user = 0; user < 10; user++) {
            room.send(change("u" + user, "react", 1, "+"));
        }
        assertEquals(List.of("1@1 a +=10", "2@2 b"), folded(shard, ""));

        room.send(message("ann", "c"));
        room.cleanUp();

        assertEquals(List.of("b", "c"), room.commands.texts());
    }

    @Test
    void readersCannotPushMessagesOutOfALimitOfBytes() {
        shard.policy(policy -> policy.setRetention(Retention.newBuilder().setBytesPerChannel(50)));
        room.send(message("ann", "a"));
        IntStream.range(0, 20).forEach(user -> room.send(change("u" + user, "read", 1, "")));

        assertEquals(List.of("1@1 a"), folded(shard, ""));
    }

    @Test
    void reactionsAndDeletionsCannotEither() {
        shard.policy(policy -> policy.setRetention(Retention.newBuilder().setBytesPerChannel(50)));
        room.sendAll(List.of(message("ann", "a"), message("ann", "b")));
        for (int round = 0; round < 20; round++) {
            room.sendAll(List.of(change("eve", "react", 2, "+"), change("eve", "unreact", 2, "+")));
            room.send(change("eve", "delete", Long.parseLong(room.send(message("eve", "x"))), ""));
        }

        assertEquals(List.of("1@1 a", "2@2 b"), folded(shard, ""));
    }

    @Test
    void reactionsThatCountedAtAnEarlierLevelStopCounting() {
        ChangingShard old = new ChangingShard(1, true, FeatureLevel.COMBINED);
        old.shard.policy(policy -> policy.setRetention(Retention.newBuilder().setBytesPerChannel(200)));
        old.send(message("ann", "a"));
        IntStream.range(0, 12).forEach(user -> old.send(change("u" + user, "react", 1, "+")));
        old.send(message("ann", "b".repeat(20)));
        assertEquals(2, folded(old.shard, "").size());

        old.shard.apply(ShardEntry.newBuilder()
                .setPolicy(old.shard.machine.policy().toBuilder().setFeatureLevel(FeatureLevel.CROWDS)));
        old.send(message("ann", "c".repeat(100)));

        assertEquals(3, folded(old.shard, "").size());
    }

    @Test
    void expiredMessagesLeaveTheRowsThatPagesAndCountsRead() throws IOException {
        room.send(message("ann", "stays"));
        for (int entry = 0; entry < 50; entry++) {
            room.sendAll(Collections.nCopies(60, message("ann", "status").setTtlMs(500)));
        }
        room.send(change("bob", "react", 2, "+"));
        TestShard copy = shard.copy();
        shard.now += 1_000;

        room.cleanUp();

        assertEquals(1, ChangingShard.page(shard, "", 0, 50).getMessagesCount());
        assertEquals(1, unread(shard, "bob", 10).getUnread());
        assertFalse(unread(shard, "bob", 10).getMore());
        assertEquals(1, room.derivedRows());
        room.assertFollowedBy(copy);
    }

    @Test
    void ownMessagesFromBeforeTheOptionAreNotUnread() {
        ChangingShard late = new ChangingShard(1, false);
        late.sendAll(List.of(message("ann", "a"), message("bob", "b"), message("ann", "c")));
        late.shard.policy(policy -> policy.setChanges(true));

        assertEquals(1, unread(late.shard, "ann", 10).getUnread());
        assertEquals(2, unread(late.shard, "bob", 10).getUnread());
    }

    @Test
    void messagesFromBeforeTheOptionAreListedAndCountedButCannotChange() {
        ChangingShard late = new ChangingShard(1, false);
        late.commands.publish("a", "b");
        assertEquals("STARTING", late.send(change("ann", "react", 1, "+")));
        assertEquals(0, late.derivedRows());
        late.shard.policy(policy -> policy.setChanges(true));
        late.send(message("bob", "c"));

        assertEquals("TARGET_NOT_FOUND", late.send(change("ann", "react", 1, "+")));
        assertEquals("4", late.send(change("ann", "read", 1, "")));
        assertEquals(List.of("1@1 a", "2@2 b", "3@3 c"), folded(late.shard, ""));
        assertEquals(2, unread(late.shard, "ann", 10).getUnread());
        assertEquals(3, ChangingShard.page(late.shard, "", 0, 1).getBefore());
    }

    @Test
    void aCountSaysWhenItStoppedEarly() {
        room.sendAll(Collections.nCopies(3, message("bob", "x")));

        assertFalse(unread(shard, "ann", 3).getMore());
        assertTrue(unread(shard, "ann", 2).getMore());
        assertEquals(2, unread(shard, "ann", 2).getUnread());
    }

    @Test
    void aPageReadsNeitherEarlierEditsNorMoreThanOneReactionOfAKind() {
        room.sendAll(List.of(message("ann", "a"), change("bob", "react", 1, "+")));
        long needed = shard.machine.appliedIndex();
        for (int i = 0; i < 100; i++) {
            room.sendAll(List.of(
                    change("u" + i, "react", 1, "+"),
                    change("ann", "edit", 1, "draft"),
                    change("bob", "unreact", 1, "+"),
                    change("bob", "react", 1, "+")));
        }
        shard.log.tailMap(needed, false).clear();
        room.send(change("ann", "edit", 1, "final"));

        assertEquals(List.of("1@403 final +=101*"), folded(shard, "bob"));
    }

    @Test
    void belowLevel9AReplyIsStoredAsAnOrdinaryMessageAsTheReleaseDoes() {
        ChangingShard old = new ChangingShard(1, true, FeatureLevel.CROWDS);
        MessageBody reply = ChangingShard.message("ann", "hi")
                .setThread(7)
                .setMentionsEverybody(true)
                .setTimeMs(Long.MAX_VALUE)
                .build();

        assertEquals("1", ChangingShard.describe(old.shard.publish(TestShard.bodies(reply.toByteString()))));
        assertEquals(1, ChangingShard.page(old.shard, "ann", 0, 10).getMessagesCount());
    }

    @Test
    void anImportCannotFollowAMessageFromBeforeChangesWereEnabled() {
        ChangingShard late = new ChangingShard(1, false);
        late.shard.publish(
                TestShard.bodies(ChangingShard.message("ann", "live").build().toByteString()));
        late.shard.policy(policy -> policy.setChanges(true));

        PublishOutcome outcome = late.shard.publish(TestShard.bodies(
                ChangingShard.message("ann", "old").setTimeMs(1).build().toByteString()));

        assertEquals(Reason.REASON_INVALID_ARGUMENT, TestShard.refusal(outcome).getReason());
    }
}
