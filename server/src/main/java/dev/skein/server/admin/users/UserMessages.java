package dev.skein.server.admin.users;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.SerialRange;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.PatternEvent;
import dev.skein.proto.client.v1.PatternEvents;
import dev.skein.proto.client.v1.PatternPosition;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.node.v1.RankQuery;
import dev.skein.proto.node.v1.RankedRoom;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.proto.node.v1.ScanShardRequest;
import dev.skein.proto.node.v1.ScanShardResponse;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.server.peer.Blocking;
import dev.skein.server.peer.Requester;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Authors;
import dev.skein.wire.Restrictions;
import dev.skein.wire.SectionView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Finds a user's messages in a shard by reading its log, and deletes them. Thread-safe; blocks. */
record UserMessages(MessagingServices messaging, String user) {
    /** Deletions in progress for one erasure. Others share the node's and the shard's limits with them. */
    private static final int FOUND_MAX = 32;

    private static final int PAGE_BYTES = 1 << 20;
    private static final int PUBLISH_MILLIS = 2_000;

    /** The user's messages among so many, up to a position. */
    record Found(List<PatternEvent> messages, long scanned, PatternPosition through) {}

    /** Where the shard begins, and its last shard serial, confirmed with the leader. */
    ScanShardResponse extent(ShardId shard) {
        return scan(shard, ScanShardRequest.newBuilder().setSinceMs(0));
    }

    Found find(ShardId shard, PatternPosition after) {
        return filter(scan(shard, ScanShardRequest.newBuilder().setAfter(after)));
    }

    /** Makes some rooms of a shard forget the user. False once none knows them. */
    boolean leaveSomeRooms(ShardId shard) {
        ReadRoomsRequest.Builder query = ReadRoomsRequest.newBuilder()
                .setUser(user)
                .setRank(RankQuery.newBuilder().setFormer(true).setLimit(FOUND_MAX));
        Change.Builder forget = Change.newBuilder().setKind(ChangeKind.CHANGE_KIND_ROOM);
        forget.getRoomBuilder().setAction(RoomAction.ROOM_ACTION_FORGET).setUser(user);
        CompletableFuture<?>[] all = rooms(shard, query).getRankedList().stream()
                .map(RankedRoom::getChannel)
                .distinct()
                .map(channel -> Blocking.run(() -> changeRoom(channel, forget.build())))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(all).join();
        return all.length > 0;
    }

    /** Deletes them all at once, and completes with how many of them were still there. */
    CompletableFuture<Long> delete(ShardId shard, Found found, boolean changes) {
        return found.messages().stream()
                .map(event -> Blocking.supply(() -> {
                    clearOldDescription(shard, event);
                    return delete(event, found.through().getEpoch(), changes);
                }))
                .reduce(CompletableFuture.completedFuture(0L), (some, more) -> some.thenCombine(more, Long::sum));
    }

    /** A room does not know who wrote a description from below feature level 9, but the user's change still shows it. */
    private void clearOldDescription(ShardId shard, PatternEvent event) {
        String written = event.getMessage().getBody().getChange().getRoom().getDescription();
        if (written.isEmpty()) {
            return;
        }
        var room = rooms(shard, ReadRoomsRequest.newBuilder().setDescribe(event.getChannel()));
        if (room.getDescribedMs() == 0
                && room.getDescribed().getRoom().getDescription().equals(written)) {
            Change.Builder clear =
                    Change.newBuilder().setKind(ChangeKind.CHANGE_KIND_ROOM).setRoom(Restrictions.CLEAR_DESCRIPTION);
            changeRoom(event.getChannel(), clear.build());
        }
    }

    private ReadRoomsResponse rooms(ShardId shard, ReadRoomsRequest.Builder query) {
        return messaging
                .rooms()
                .source()
                .read(shard, query.setConfirm(true), Requester.NODE)
                .join();
    }

    private void changeRoom(String channel, Change change) {
        if (publish(channel, change) instanceof PublishOutcome.Refused refused) {
            throw new ReplicationException(refused.error());
        }
    }

    private long delete(PatternEvent event, long epoch, boolean changes) {
        StoredMessage message = event.getMessage();
        Change change = message.getBody().getChange();
        Change.Builder deletion = Change.newBuilder()
                .setKind(ChangeKind.CHANGE_KIND_DELETE)
                .setEpoch(epoch)
                .setModerator(true);
        if (change.getKind() == ChangeKind.CHANGE_KIND_DELETE) {
            // Readers that are behind still need the deletion, so one without a name takes its place.
            var _ = announce(event, deletion.setTarget(change.getTarget()).setEvenIfGone(true));
            return remove(event, epoch);
        }
        // A dead letter goes without an announcement, as it does with its original.
        boolean shown = changes && !message.getBody().hasChange() && !LetterFormat.isLetter(message.getProducer());
        return shown && announce(event, deletion.setTarget(message.getSerial())) ? 1 : remove(event, epoch);
    }

    private ScanShardResponse scan(ShardId shard, ScanShardRequest.Builder from) {
        from.setPattern(shard.namespace() + ":*")
                .setShard(shard.number())
                .setBytesMax(PAGE_BYTES)
                .setCatchingUp(true);
        return messaging
                .fanout()
                .reads()
                .scan(shard, from.build(), messaging.loops().of(shard.hashCode()))
                .join();
    }

    private Found filter(ScanShardResponse page) {
        List<PatternEvent> found = new ArrayList<>();
        long scanned = 0;
        for (PatternEvent event : events(page)) {
            StoredMessage message = event.getMessage();
            scanned += event.hasMessage() ? 1 : 0;
            if (Authors.erasedWith(message.getBody()).contains(user) && found.add(event) && found.size() == FOUND_MAX) {
                return new Found(
                        found,
                        scanned,
                        page.getThrough().toBuilder()
                                .setIndex(event.getIndex())
                                .setShardSerial(message.getShardSerial())
                                .setTimeMs(message.getTimeMs())
                                .build());
            }
        }
        return new Found(found, scanned, page.getThrough());
    }

    /** A change also takes the message off the screens that show it. False if it was refused, for whatever reason. */
    private boolean announce(PatternEvent event, Change.Builder deletion) {
        return publish(event.getChannel(), deletion.build()) instanceof PublishOutcome.Accepted;
    }

    private PublishOutcome publish(String channel, Change change) {
        Section.Builder section = Section.newBuilder();
        section.addChannelsBuilder().setChannel(channel).addMessagesBuilder().setChange(change);
        CompletableFuture<PublishOutcome> done = new CompletableFuture<>();
        Loop loop = messaging.loops().of(channel.hashCode());
        loop.execute(() -> {
            try {
                new Publisher(messaging.publishing(), loop)
                        .publish(SectionView.of(section.build().toByteString()), PUBLISH_MILLIS, done::complete);
            } catch (InvalidProtocolBufferException impossible) {
                done.completeExceptionally(impossible);
            }
        });
        return done.join();
    }

    private long remove(PatternEvent event, long epoch) {
        long serial = event.getMessage().getSerial();
        return messaging
                .deleter()
                .delete(DeleteMessagesRequest.newBuilder()
                        .setChannel(event.getChannel())
                        .setEpoch(epoch)
                        .setSerials(SerialRange.newBuilder().setFirst(serial).setLast(serial))
                        .build())
                .join()
                .getMessages();
    }

    private static List<PatternEvent> events(ScanShardResponse page) {
        try {
            return PatternEvents.parseFrom(page.getEvents()).getEventsList();
        } catch (InvalidProtocolBufferException corrupt) {
            throw new IllegalStateException("a stored message cannot be decoded", corrupt);
        }
    }
}
