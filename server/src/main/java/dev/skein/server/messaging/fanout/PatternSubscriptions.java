package dev.skein.server.messaging.fanout;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.core.TimeSource;
import dev.skein.core.text.Printable;
import dev.skein.proto.client.v1.PatternPosition;
import dev.skein.proto.client.v1.SubscribePatternRequest;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.server.messaging.session.FairShares;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.peer.locate.NamespaceFacts;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.PatternToken;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Checks and opens a node's pattern subscriptions. Thread-safe. */
public final class PatternSubscriptions {

    /** Shards that all pattern subscriptions of a node follow together. Each costs one poll a second while idle. */
    public static final int SHARDS_FOLLOWED_MAX = 16_384;

    final String clusterId;
    final ShardMap shards;
    final ChannelReads reads;
    final FanoutMetrics metrics;
    final TimeSource time;

    private final AtomicInteger followed = new AtomicInteger();
    private final FairShares shares = new FairShares(
            "shards followed by patterns", SHARDS_FOLLOWED_MAX, () -> SHARDS_FOLLOWED_MAX - followed.get());

    PatternSubscriptions(
            String clusterId, ShardMap shards, ChannelReads reads, FanoutMetrics metrics, TimeSource time) {
        this.clusterId = clusterId;
        this.shards = shards;
        this.reads = reads;
        this.metrics = metrics;
        this.time = time;
    }

    /**
     * Opens a subscription on the calling loop. The outlet is first called after this has returned.
     *
     * @param pattern the request's, which the caller may subscribe to
     * @throws ReplicationException if it is refused
     */
    public PatternSubscription open(
            ChannelPattern pattern, SubscribePatternRequest request, Loop loop, PatternOutlet outlet) {
        NamespaceFacts namespace = shards.namespace(pattern.namespace())
                .orElseThrow(() -> new ReplicationException(shards.unknown(pattern.namespace())));
        List<PatternPosition> positions =
                request.hasResumeToken() ? positions(request.getResumeToken(), pattern, namespace) : List.of();
        PatternSubscription opened = new PatternSubscription(this, pattern, namespace, loop, outlet);
        Error refusal = shares.take(outlet.share(), opened.shardsFollowed());
        if (refusal != null) {
            throw new ReplicationException(refusal);
        }
        int count = followed.addAndGet(opened.shardsFollowed());
        if (count > SHARDS_FOLLOWED_MAX) {
            closed(opened, outlet.share());
            throw new ReplicationException(
                    Reason.REASON_OVERLOADED,
                    Checks.text("shards followed by patterns", count, "at most " + SHARDS_FOLLOWED_MAX + " on a node"));
        }
        loop.execute(() -> opened.start(request, positions));
        return opened;
    }

    void closed(PatternSubscription subscription, long share) {
        shares.release(share, subscription.shardsFollowed());
        followed.addAndGet(-subscription.shardsFollowed());
    }

    int shardsFollowed() {
        return followed.get();
    }

    private List<PatternPosition> positions(ByteString bytes, ChannelPattern pattern, NamespaceFacts namespace) {
        PatternToken token = PatternToken.decode(bytes)
                .filter(decoded -> decoded.positions().stream().allMatch(PatternSubscriptions::isValid))
                .orElseThrow(() -> new ReplicationException(
                        Reason.REASON_INVALID_TOKEN,
                        Checks.text("resume_token", bytes.size() + " bytes", "an unmodified token of a pattern")));
        if (!token.clusterId().equals(clusterId)) {
            throw new ReplicationException(
                    Reason.REASON_FOREIGN_TOKEN,
                    Checks.text("resume_token cluster", Printable.excerpt(token.clusterId()), clusterId));
        }
        if (!token.pattern().equals(pattern.toString())) {
            throw new ReplicationException(
                    Reason.REASON_INVALID_TOKEN,
                    Checks.text("resume_token pattern", Printable.excerpt(token.pattern()), pattern.toString()));
        }
        if (token.positions().size() != namespace.shards()) {
            throw new ReplicationException(ShardMap.createdAgain(namespace));
        }
        return token.positions();
    }

    /** The fields are unsigned on the wire. A position beyond the beginning must name its epoch. */
    private static boolean isValid(PatternPosition position) {
        return position.getIndex() >= 0
                && position.getShardSerial() >= 0
                && position.getTimeMs() >= 0
                && (position.getEpoch() != 0 || position.getShardSerial() == 0);
    }
}
