package dev.skein.server.messaging.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.ForwardFrame;
import dev.skein.proto.node.v1.ForwardResult;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.Replication;
import dev.skein.replication.ShardReplica;
import dev.skein.server.messaging.publish.PublisherCounts;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.rpc.CallBytes;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Wire in: one other node's publishes for shards led here. Frames are proposed in the order they arrive; results go back as they
 * come. At most a fixed number of frames is taken in before their results are out: further ones are requested from the transport
 * when some have been answered. Frames come on the event loop, so they are only queued.
 */
final class ForwardAdapter implements StreamObserver<ForwardFrame> {

    /** Frames taken in and not answered. Reached: the transport stops, and the caller sees it as load. */
    private static final int FRAMES_MAX = 16_384;

    /** Frames requested together: each request is a task of the event loop. */
    private static final int FRAMES_REQUESTED = 64;

    /** Longer than any valid name. Such a caller's publishes are not counted. */
    private static final int REGION_CHARS_MAX = 128;

    /** Half of an HTTP/2 frame. After so many bytes of an incomplete frame, the caller is told that they arrive. */
    private static final int PROGRESS_BYTES = 8 << 10;

    private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Replication replication;
    private final ShardMap shards;
    private final PublisherCounts counts;
    private final ServerCallStreamObserver<ForwardResult> out;

    /** The caller's, from its echoes; frames arrive one at a time. */
    private String region = "";

    /** The beginning of the next section. Above the limit of a message, it is only counted. */
    private ByteString fragments = ByteString.EMPTY;

    private long fragmentBytes;

    // Owned by the event loop.
    private long incompleteBytes;
    private long progressNanos = System.nanoTime();

    // Guards `out` and what follows.
    private final Object lock = new Object();
    private int answered;

    ForwardAdapter(
            Replication replication,
            ShardMap shards,
            PublisherCounts counts,
            ServerCallStreamObserver<ForwardResult> out) {
        this.replication = replication;
        this.shards = shards;
        this.counts = counts;
        this.out = out;
        out.disableAutoRequest();
        out.setOnCancelHandler(() -> {});
        out.request(FRAMES_MAX);
        CallBytes.listen(this::arrived);
    }

    /** On a slow link, the caller's echoes wait behind its large frame, so it gets one without asking. */
    private void arrived(long bytes) {
        incompleteBytes += bytes;
        if (incompleteBytes >= PROGRESS_BYTES && System.nanoTime() - progressNanos >= PROGRESS_NANOS) {
            progressNanos = System.nanoTime();
            synchronized (lock) {
                if (!out.isCancelled() && out.isReady()) {
                    out.onNext(ForwardResult.getDefaultInstance());
                }
            }
        }
    }

    @Override
    public void onNext(ForwardFrame frame) {
        incompleteBytes = 0;
        long call = frame.getCallId();
        if (frame.getGroup().isEmpty()) {
            region = frame.getRegion().length() <= REGION_CHARS_MAX ? frame.getRegion() : "";
            keep(frame.getFragment());
            answer(ForwardResult.newBuilder().setCallId(call).setJoinsFragments(true));
            return;
        }
        ByteString section = frame.getSection();
        boolean tooLarge = false;
        long sectionBytes = fragmentBytes + section.size();
        if (!frame.getOvertakes()) {
            section = fragments.concat(section);
            tooLarge = fragmentBytes > Limits.GRPC_MESSAGE_BYTES_MAX;
            fragments = ByteString.EMPTY;
            fragmentBytes = 0;
        }
        Optional<ShardReplica> replica = replica(frame.getGroup());
        if (tooLarge) {
            String text = Checks.text("section bytes", sectionBytes, "at most " + Limits.GRPC_MESSAGE_BYTES_MAX);
            answer(refusal(call, Errors.of(Reason.REASON_INVALID_ARGUMENT, text)));
        } else if (replica.isEmpty()) {
            String text = Checks.text("shard", frame.getGroup(), "one with a replica on this node");
            answer(refusal(call, Errors.of(Reason.REASON_NO_REPLICA, text)));
        } else if (section.isEmpty()) {
            answer(whoLeads(call, replica.get()));
        } else {
            publish(call, section, replica.get());
        }
    }

    private void keep(ByteString fragment) {
        fragmentBytes += fragment.size();
        fragments = fragmentBytes > Limits.GRPC_MESSAGE_BYTES_MAX ? ByteString.EMPTY : fragments.concat(fragment);
    }

    @Override
    public void onError(Throwable failure) {
        // the caller is gone; what it sent is proposed already
    }

    @Override
    public void onCompleted() {
        synchronized (lock) {
            out.onCompleted();
        }
    }

    private void publish(long call, ByteString bytes, ShardReplica replica) {
        SectionView section;
        try {
            section = SectionView.of(bytes);
        } catch (InvalidProtocolBufferException malformed) {
            String text = Checks.text("section", malformed.getMessage(), "a serialised PublishSection");
            answer(refusal(call, Errors.of(Reason.REASON_INVALID_ARGUMENT, text)));
            return;
        }
        Error misrouted = shards.misrouted(replica.shard(), section);
        if (misrouted != null) {
            answer(refusal(call, misrouted));
        } else {
            counts.count(replica, region, section.messages());
            replica.publish(section, outcome -> answer(result(call, outcome)));
        }
    }

    private Optional<ShardReplica> replica(String group) {
        try {
            return replication.replica(ShardId.parse(group));
        } catch (IllegalArgumentException notAShard) {
            return Optional.empty();
        }
    }

    private static ForwardResult.Builder whoLeads(long call, ShardReplica replica) {
        if (replica.isLeader()) {
            return ForwardResult.newBuilder().setCallId(call);
        }
        replica.needLeader();
        Map<String, String> hint = replica.leader()
                .map(NodeId::value)
                .map(node -> Map.of("leader", node))
                .orElse(Map.of());
        return refusal(call, Errors.of(Reason.REASON_NOT_LEADER, "this node doesn't lead " + replica.shard(), hint));
    }

    private static ForwardResult.Builder result(long call, PublishOutcome outcome) {
        return outcome instanceof PublishOutcome.Accepted accepted
                ? ForwardResult.newBuilder()
                        .setCallId(call)
                        .addAllRuns(accepted.runs())
                        .addAllStageMicros(accepted.stages().toList())
                : refusal(call, ((PublishOutcome.Refused) outcome).error());
    }

    private static ForwardResult.Builder refusal(long call, Error error) {
        return ForwardResult.newBuilder().setCallId(call).setError(error);
    }

    private void answer(ForwardResult.Builder result) {
        synchronized (lock) {
            if (!out.isCancelled()) {
                out.onNext(result.build());
                admitNext();
            }
        }
    }

    private void admitNext() {
        if (++answered == FRAMES_REQUESTED) {
            answered = 0;
            out.request(FRAMES_REQUESTED);
        }
    }
}
