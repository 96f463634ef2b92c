package dev.skein.server.messaging.deletion;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.DeleteMessagesResponse;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.RemoveMessagesRequest;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.server.access.Caller;
import dev.skein.server.access.PublishPermit;
import dev.skein.server.messaging.publish.PublishCheck;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.peer.locate.ShardMap.Located;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks a request to delete messages, and turns it into a removal at the channel's shard. */
public final class ChannelDeleter {

    /** Deletions in progress on this node. Reached: OVERLOADED. */
    private static final int IN_FLIGHT_MAX = 256;

    private static final int REQUEST_ID_BYTES_MAX = 64;

    private final ShardMap shards;
    private final PublishCheck publishCheck;
    private final ChannelReads reads;
    private final LeaderRemovals removals;
    private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX);

    public ChannelDeleter(ShardMap shards, PublishCheck publishCheck, ChannelReads reads, LeaderRemovals removals) {
        this.shards = shards;
        this.publishCheck = publishCheck;
        this.reads = reads;
        this.removals = removals;
    }

    /**
     * Checks the caller's permissions now, on its loop, and names it in the notice. The result runs the deletion, or
     * fails with the denial.
     *
     * @param caller null without access control
     */
    public Supplier<CompletableFuture<DeleteMessagesResponse>> prepare(
            @Nullable Caller caller, DeleteMessagesRequest request) {
        Error denied = caller == null ? null : caller.may(Permission.PERMISSION_DELETE, request.getChannel());
        if (denied == null && caller != null) {
            denied = caller.rights().mayBypassRoom(request.getChannel(), "a deletion that is no change");
        }
        if (denied != null) {
            return refused(denied);
        }
        long owner = caller != null && caller.rights().isUser() ? owner(request, caller) : 0;
        if (!request.hasNotice()) {
            return () -> delete(request, owner);
        }
        PublishPermit notice = PublishPermit.check(caller, notice(request));
        Error refusal = request.getNotice().hasChange()
                ? Errors.of(Reason.REASON_INVALID_ARGUMENT, Checks.text("notice", "a change", "an ordinary message"))
                : publishCheck.refusal(notice);
        return refusal != null
                ? refused(refusal.toBuilder()
                        .setText(refusal.getText().replace("channels[0].messages[0]", "notice"))
                        .build())
                : () -> delete(
                        request.toBuilder()
                                .setNotice(MessageFields.decode(notice.section().message(0)))
                                .build(),
                        owner);
    }

    /** Never 0. It includes the id, so that the log cannot link the deletions of an erased user. */
    private static long owner(DeleteMessagesRequest request, Caller caller) {
        if (request.getRequestId().isEmpty()) {
            // It gets a random id.
            return 1;
        }
        return 1
                | Hashing.sha256()
                        .newHasher()
                        .putBytes(request.getRequestId().asReadOnlyByteBuffer())
                        .putString(caller.holder(), StandardCharsets.UTF_8)
                        .hash()
                        .asLong();
    }

    private static Supplier<CompletableFuture<DeleteMessagesResponse>> refused(Error error) {
        return () -> CompletableFuture.failedFuture(new ReplicationException(error));
    }

    /** Deletes, or previews. Permissions and notice are checked already. Fails with {@link ReplicationException}. */
    public CompletableFuture<DeleteMessagesResponse> delete(DeleteMessagesRequest request) {
        return delete(request, 0);
    }

    private CompletableFuture<DeleteMessagesResponse> delete(DeleteMessagesRequest request, long owner) {
        if (!inFlight.tryAcquire()) {
            return CompletableFuture.failedFuture(new ReplicationException(Errors.overloaded(
                    Checks.text("deletions in progress", IN_FLIGHT_MAX + 1, "at most " + IN_FLIGHT_MAX))));
        }
        return CompletableFuture.completedFuture(request)
                .thenApply(this::check)
                .thenCompose(channel -> reads.head(
                                channel.shard(), channel.name().full(), true)
                        .thenCompose(
                                extent -> removals.remove(channel.shard(), toLeader(request, owner, channel, extent)))
                        .thenCompose(
                                result -> awaitNearest(request, channel).thenApply(seen -> response(channel, result))))
                .whenComplete((response, failure) -> inFlight.release());
    }

    /** Lets this node's nearest replica catch up, so that the caller's next subscription here sees the deletion. */
    private CompletableFuture<Boolean> awaitNearest(DeleteMessagesRequest request, Located channel) {
        return request.getDryRun()
                ? CompletableFuture.completedFuture(true)
                : reads.head(channel.shard(), channel.name().full(), true).handle((extent, failure) -> failure == null);
    }

    /** The notice as a publish of its own, for the checks that a publish has to pass. */
    private static SectionView notice(DeleteMessagesRequest request) {
        return SectionView.of(Section.newBuilder()
                .addChannels(ChannelMessages.newBuilder()
                        .setChannel(request.getChannel())
                        .addMessages(request.getNotice())));
    }

    private Located check(DeleteMessagesRequest request) {
        Located channel = shards.locate(request.getChannel());
        int idBytes = request.getRequestId().size();
        require(idBytes <= REQUEST_ID_BYTES_MAX, "request_id bytes", idBytes, "at most " + REQUEST_ID_BYTES_MAX);
        return channel;
    }

    private RemoveMessagesRequest toLeader(
            DeleteMessagesRequest request, long owner, Located channel, ChannelExtent extent) {
        if (request.getEpoch() != 0 && request.getEpoch() != extent.epoch()) {
            String present = Long.toUnsignedString(extent.epoch());
            throw new ReplicationException(Errors.of(
                    Reason.REASON_WRONG_EPOCH,
                    Checks.text("epoch", Long.toUnsignedString(request.getEpoch()), present),
                    Map.of("epoch", present)));
        }
        RemoveMessagesRequest.Builder toLeader = RemoveMessagesRequest.newBuilder()
                .setGroup(channel.shard().group())
                .setDryRun(request.getDryRun())
                .setRemoval(range(request, extent.lastSerial())
                        .setChannel(channel.name().full())
                        .setEpoch(extent.epoch())
                        .setOwner(owner)
                        .setSelection(shards.featureLevel() >= FeatureLevel.SAFE_DEFAULTS ? selection(request) : 0)
                        .setRequestId(
                                request.getRequestId().isEmpty()
                                        ? ByteString.copyFromUtf8(
                                                UUID.randomUUID().toString())
                                        : request.getRequestId()));
        return (request.hasNotice() ? toLeader.setNotice(request.getNotice()) : toLeader).build();
    }

    /** Never 0. It is made of the request, because the range of a purge grows between two attempts. */
    private static long selection(DeleteMessagesRequest request) {
        return 1
                | Hashing.sha256()
                        .newHasher()
                        .putInt(request.getSelectionCase().getNumber())
                        .putLong(request.getSerials().getFirst())
                        .putLong(request.getSerials().getLast())
                        .putLong(request.getBeforeSerial())
                        .putLong(request.getBeforeTimeMs())
                        .hash()
                        .asLong();
    }

    /** A serial that has not been assigned is refused, because the caller cannot mean the message that will get it. */
    private static Removal.Builder range(DeleteMessagesRequest request, long lastSerial) {
        Removal.Builder purge = Removal.newBuilder().setFirstSerial(1).setLastSerial(lastSerial);
        return switch (request.getSelectionCase()) {
            case SERIALS -> {
                long first = request.getSerials().getFirst();
                long last = request.getSerials().getLast();
                require(first >= 1, "serials.first", first, "1 or more");
                require(last >= first, "serials.last", last, first + " or more");
                require(last <= lastSerial, "serial", last, "at most " + lastSerial + ", the channel's last one");
                yield Removal.newBuilder().setFirstSerial(first).setLastSerial(last);
            }
            case BEFORE_SERIAL -> {
                long before = request.getBeforeSerial();
                require(
                        before >= 1 && before <= lastSerial + 1,
                        "before_serial",
                        before,
                        "1 to " + (lastSerial + 1) + ", the channel's next serial");
                yield purge.setLastSerial(before - 1);
            }
            case BEFORE_TIME_MS -> {
                require(request.getBeforeTimeMs() >= 0, "before_time_ms", request.getBeforeTimeMs(), "below 2^63");
                // In a removal, time 0 would mean any time.
                yield purge.setBeforeTimeMs(Math.max(1, request.getBeforeTimeMs()));
            }
            case ALL, SELECTION_NOT_SET -> {
                require(request.getAll(), "selection", "none", "serials, before_serial, before_time_ms or all");
                yield purge;
            }
        };
    }

    private static DeleteMessagesResponse response(Located channel, RemovalResult result) {
        return DeleteMessagesResponse.newBuilder()
                .setChannel(channel.name().full())
                .setEpoch(result.getEpoch())
                .setFirstSerial(result.getFirstSerial())
                .setLastSerial(result.getLastSerial())
                .setMessages(result.getMessages())
                .setNoticeSerial(result.getNoticeSerial())
                .build();
    }

    private static void require(boolean holds, String name, Object value, String expected) {
        if (!holds) {
            Object shown = value instanceof Long unsigned ? Long.toUnsignedString(unsigned) : value;
            throw new ReplicationException(Reason.REASON_INVALID_ARGUMENT, Checks.text(name, shown, expected));
        }
    }
}
