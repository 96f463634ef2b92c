package dev.skein.server.messaging.source;

import com.google.common.collect.Lists;
import dev.skein.core.ChannelName;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.AdmissionQuery;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.shard.room.RoomRefusals;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.ShardMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asks rooms whether a user takes part. Nothing is cached: a user is sent a serial only after a replica that has applied
 * it has admitted them, so a node that is behind or cut off can delay a reader but never leak to one. Thread-safe.
 */
public final class Admissions {

    private record Room(ShardId shard, String channel, boolean confirm) {}

    private final ShardMap shards;

    /** A result with the first serial 0 is a refusal. */
    private final SharedReads<Room, String, Admission> reads;

    public Admissions(ShardMap shards, RoomSource source, TimeSource time) {
        this.shards = shards;
        this.reads = new SharedReads<>(
                source.loops(),
                time,
                (room, users, all) -> source.read(
                                room.shard,
                                ReadRoomsRequest.newBuilder()
                                        .setConfirm(room.confirm)
                                        .setAdmission(AdmissionQuery.newBuilder()
                                                .setChannel(room.channel)
                                                .addAllUsers(users)),
                                all)
                        .thenApply(read -> Lists.transform(
                                read.getFirstSerialsList(),
                                first -> new Admission(
                                        read.getEpoch(), first, read.getLastSerial(), read.getDeletedSerial()))));
    }

    /** Whether a client needs an admission. A namespace that was just deleted may have had participants. */
    public boolean apply(ShardId shard, String channel, Requester client) {
        return client.participant() != null
                && (closed(ChannelName.parse(channel)) != null
                        || shards.rooms(shard.namespace()).getParticipants()
                        || shards.namespace(shard.namespace()).isEmpty());
    }

    /** Why no user is admitted to a channel, or null. */
    public @Nullable Error closed(ChannelName channel) {
        return shards.deadLetters().denial(channel);
    }

    /**
     * Admits the client's user at or after a serial. Only the leader's confirmation refuses them, because the nearest
     * replica may lack their invitation. Fails with {@link ReplicationException}.
     *
     * @param includes {@link Long#MAX_VALUE}: everything that has been acknowledged
     */
    public CompletableFuture<Admission> admit(ShardId shard, String channel, Requester client, long includes) {
        Error closed = closed(ChannelName.parse(channel));
        if (closed != null) {
            return CompletableFuture.failedFuture(new ReplicationException(closed));
        }
        String user = client.participant();
        if (user == null || user.isEmpty()) {
            return CompletableFuture.failedFuture(new ReplicationException(RoomRefusals.notParticipant(channel)));
        }
        boolean confirm = includes == Long.MAX_VALUE;
        return reads.read(new Room(shard, channel, confirm), user, client).thenCompose(found -> {
            if (found.firstSerial() != 0 && (confirm || found.lastSerial() >= includes)) {
                return CompletableFuture.completedFuture(found);
            }
            return confirm
                    ? CompletableFuture.failedFuture(new ReplicationException(RoomRefusals.notParticipant(channel)))
                    : admit(shard, channel, client, Long.MAX_VALUE);
        });
    }

    /** For a client that needs no admission: see {@link Admission#deletedSerial}. The nearest replica responds. */
    public CompletableFuture<Long> deletedSerial(ShardId shard, String channel, Requester client) {
        return reads.read(new Room(shard, channel, false), "", client).thenApply(Admission::deletedSerial);
    }

    public boolean hasRooms(ShardId shard) {
        return shards.rooms(shard.namespace()).getParticipants();
    }

    /** How a read is checked against an admission. */
    record Guarded<T>(
            Function<Admission, CompletableFuture<T>> read,
            Function<T, Position> end,
            BiFunction<Admission, T, T> visible) {}

    /** Runs a read for a participant. If it has seen more of the room than the admission, they are admitted again. */
    <T> CompletableFuture<T> guard(ShardId shard, String channel, Requester client, Guarded<T> guarded) {
        return admit(shard, channel, client, 0)
                .thenCompose(first -> guarded.read.apply(first).thenCompose(result -> {
                    Position end = guarded.end.apply(result);
                    long includes = end.getEpoch() == first.epoch() ? end.getSerial() : Long.MAX_VALUE;
                    return first.covers(end.getEpoch(), end.getSerial())
                            ? CompletableFuture.completedFuture(guarded.visible.apply(first, result))
                            : admit(shard, channel, client, includes)
                                    .thenApply(second -> guarded.visible.apply(covering(second, end), result));
                }));
    }

    private static Admission covering(Admission admission, Position end) {
        if (!admission.covers(end.getEpoch(), end.getSerial())) {
            throw new ReplicationException(Reason.REASON_READ_NOT_CONFIRMED, "the room's epoch has changed; retry");
        }
        return admission;
    }
}
