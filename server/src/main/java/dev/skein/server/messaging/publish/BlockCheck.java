package dev.skein.server.messaging.publish;

import dev.skein.core.ChannelName;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.node.v1.AdmissionQuery;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.replication.shard.room.RoomRefusals;
import dev.skein.replication.shard.room.RoomTable;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.server.access.Caller;
import dev.skein.server.messaging.source.RoomSource;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.wire.Authors;
import dev.skein.wire.Errors;
import dev.skein.wire.RoomChanges;
import dev.skein.wire.SectionView;
import io.grpc.Context;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a user from adding somebody who has blocked them. A block is state of their direct conversation, which may be in
 * another shard, so the node asks that shard's leader before it proposes the addition. Thread-safe.
 */
public record BlockCheck(ShardMap shards, RoomSource rooms) {

    /** Null if the publish is no user's addition. Otherwise it completes with the refusal, if there is one. */
    @Nullable
    CompletableFuture<Optional<Error>> begin(CheckedPublish publish) {
        SectionView section = publish.section();
        if (!section.byUser()
                || !RoomTable.isRoomChange(section)
                || shards.featureLevel() < FeatureLevel.SAFE_DEFAULTS) {
            return null;
        }
        MessageBody body = MessageFields.decode(section.message(0));
        if (body.getChange().getRoom().getAction() != RoomAction.ROOM_ACTION_ADD) {
            return null;
        }
        String author = Authors.user(body);
        String added = RoomChanges.subject(body);
        ChannelName direct =
                ChannelName.parse(publish.shard().namespace() + ":" + RoomChanges.directName(author, added));
        ReadRoomsRequest.Builder query = ReadRoomsRequest.newBuilder()
                .setConfirm(true)
                .setUser(author)
                .setAdmission(AdmissionQuery.newBuilder().setChannel(direct.full()));
        return rooms.read(
                        shards.shardOf(direct).orElse(publish.shard()),
                        query,
                        new Requester(Caller.shareOfUser(Caller.nameIn(direct.namespace(), author)), Context.ROOT))
                .handle((found, failure) -> {
                    if (failure != null) {
                        return Optional.of(Errors.overloaded("cannot tell whether the user has blocked you: "
                                + PeerErrors.ofRead(failure).getText()));
                    }
                    return found.getBanned()
                            ? Optional.of(RoomRefusals.conflict("user", added, "one who has not blocked you"))
                            : Optional.empty();
                });
    }
}
