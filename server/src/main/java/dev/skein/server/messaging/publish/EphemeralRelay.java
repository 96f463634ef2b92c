package dev.skein.server.messaging.publish;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ByteBudget;
import dev.skein.core.ChannelName;
import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.RelayEphemeralRequest;
import dev.skein.proto.node.v1.RelayEphemeralResponse;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.server.access.Caller;
import dev.skein.server.messaging.source.ReaderPool;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.locate.NamespaceFacts;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import dev.skein.wire.ReceiptRuns;
import dev.skein.wire.SectionView;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries ephemeral messages from this node to each replica of their shard, in memory and without a leader. The
 * replicas hand them to their followers. Each node has one call in flight, and what comes meanwhile goes in the next.
 * Nothing is sent twice, and a node that is slow or unreachable misses messages. Thread-safe.
 */
public final class EphemeralRelay {

    private static final Logger log = LoggerFactory.getLogger(EphemeralRelay.class);

    /** Waiting for one node. A message may take half of what is free, so small ones still pass when large ones do not. */
    static final int WAITING_BYTES_MAX = 2 << 20;
    /** Of one user. Reached: that user's further messages are not sent to the node. */
    static final int USER_WAITING_BYTES_MAX = 32 << 10;

    /** Between two calls to a node, so that a crowd costs few calls. */
    private static final long PAUSE_MILLIS = 20;

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Replication replication;
    private final ShardMap shards;
    private final PeerCalls peers;
    private final ReaderPool readers;
    private final Loop loop;
    private final TimeSource time;

    /** A node is here while a call to it is in flight, or the pause after it lasts. */
    private final Map<NodeId, Waiting> busy = new HashMap<>();

    /** Messages for rooms that wait for a confirmation here. Reached: further ones are dropped. */
    private final ByteBudget confirming = new ByteBudget(WAITING_BYTES_MAX);

    private static final class Waiting {
        final RelayEphemeralRequest.Builder request = RelayEphemeralRequest.newBuilder();
        final Map<Long, Integer> bytesByShare = new HashMap<>();
        int bytes;
    }

    public EphemeralRelay(Replication replication, PeerCalls peers, ReaderPool readers, Loop loop, TimeSource time) {
        this.replication = replication;
        this.shards = peers.locations().shards();
        this.peers = peers;
        this.readers = readers;
        this.loop = loop;
        this.time = time;
    }

    /** A producer's sequence and a condition need the log. */
    boolean carries(CheckedPublish publish) {
        SectionView section = publish.section();
        return section.ephemeral()
                && section.producer().isEmpty()
                && !section.hasExpectedLastSerial()
                && shards.rooms(publish.shard().namespace()).getEphemeralInMemory();
    }

    /** The receipts have no serial, and do not wait for any replica. */
    PublishOutcome send(CheckedPublish publish, long share) {
        boolean queued = false;
        for (NodeId node : shards.replicas(publish.shard())) {
            queued |= enqueue(node, publish.section().bytes(), share);
        }
        if (!queued) {
            return new PublishOutcome.Refused(
                    Errors.overloaded("ephemeral messages: too many wait for each replica (expected: at most "
                            + USER_WAITING_BYTES_MAX + " bytes of a user, " + WAITING_BYTES_MAX + " in all)"));
        }
        ReceiptRuns receipts = new ReceiptRuns(shards.namespace(publish.shard().namespace())
                .map(NamespaceFacts::epoch)
                .orElse(0L));
        long now = time.wallMillis();
        for (int i = 0; i < publish.section().messages(); i++) {
            receipts.add(0, 0, now, false);
        }
        return new PublishOutcome.Accepted(receipts.build());
    }

    /** Hands a node's messages to the replicas here. */
    public CompletableFuture<RelayEphemeralResponse> receive(RelayEphemeralRequest request) {
        return readers.read(() -> {
            request.getSectionsList().forEach(this::deliver);
            return RelayEphemeralResponse.getDefaultInstance();
        });
    }

    private void deliver(ByteString bytes) {
        try {
            SectionView section = SectionView.of(bytes);
            shards.shardOf(ChannelName.parse(section.channel(0)))
                    .flatMap(replication::replica)
                    .filter(ShardReplica::hasState)
                    .ifPresent(replica -> deliver(replica, section));
        } catch (InvalidProtocolBufferException | IllegalArgumentException | ReplicationException dropped) {
            log.debug("an ephemeral message was dropped", dropped);
        }
    }

    /** A replica that is behind may not know of a removal yet, so in a room it first catches up with the leader. */
    private void deliver(ShardReplica replica, SectionView section) {
        if (!shards.rooms(replica.shard().namespace()).getParticipants()) {
            replica.relay(section);
        } else if (replica.isFollowed(section.channel(0)) && confirming.take(section.size())) {
            var _ = replica.confirmRead()
                    .thenCompose(confirmed -> readers.read(() -> {
                        replica.relay(section);
                        return section;
                    }))
                    .whenComplete((relayed, dropped) -> confirming.giveBack(section.size()));
        }
    }

    private synchronized boolean enqueue(NodeId node, ByteString section, long share) {
        Waiting waiting = busy.get(node);
        if (waiting == null) {
            waiting = new Waiting();
            busy.put(node, waiting);
            loop.execute(() -> flush(node));
        }
        if (waiting.bytesByShare.getOrDefault(share, 0) >= USER_WAITING_BYTES_MAX
                || (waiting.bytes > 0 && 2L * section.size() > WAITING_BYTES_MAX - waiting.bytes)) {
            return false;
        }
        if (share != Caller.SERVICE_SHARE) {
            waiting.bytesByShare.merge(share, section.size(), Integer::sum);
        }
        // A copy, because the section may lie in a buffer that its connection uses again.
        waiting.request.addSections(ByteString.copyFrom(section.asReadOnlyByteBuffer()));
        waiting.bytes += section.size();
        return true;
    }

    private void flush(NodeId node) {
        RelayEphemeralRequest request;
        synchronized (this) {
            Waiting waiting = busy.remove(node);
            if (waiting == null || waiting.bytes == 0) {
                return;
            }
            request = waiting.request.build();
            busy.put(node, new Waiting());
        }
        PeerCall<RelayEphemeralResponse> call = PeerCall.write(
                        TIMEOUT,
                        peer -> peer.call(
                                NodeServiceGrpc.getRelayEphemeralMethod(), request, RelayEphemeralResponse::getError))
                .locally(() -> receive(request))
                .skippingSuspects();
        var _ = peers.atNode(node, call)
                .whenComplete((response, failure) -> loop.schedule(PAUSE_MILLIS, () -> flush(node)));
    }
}
