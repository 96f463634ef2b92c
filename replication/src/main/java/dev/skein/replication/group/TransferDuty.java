package dev.skein.replication.group;

import dev.skein.core.Backoff;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when a leader transfers its leadership. Each attempt pauses publishing. Owned by the host thread. */
final class TransferDuty {

    private static final Logger LOG = LoggerFactory.getLogger(TransferDuty.class);

    /**
     * A transfer that is not urgent waits this long after an election or a membership change. Clients are still
     * retrying then, and a new voter is still taking over subscriptions, so the pauses would add up.
     */
    static final long SETTLE_MILLIS = 3_000;

    /** A target that does not take over is asked less and less often. */
    private final Backoff attempts = Backoff.withoutJitter(Duration.ofSeconds(2), Duration.ofSeconds(60));

    private final ShardId shard;
    private final TimeSource time;
    private final TransferPace pace;

    private Optional<ShardLog.Settled> settled = Optional.empty();
    private long settledNanos;
    private long lastAttemptNanos;
    private long lastAttemptTerm;
    private long pauseNanos = attempts.next().toNanos();

    TransferDuty(ShardId shard, TimeSource time, TransferPace pace) {
        this.pace = pace;
        this.shard = shard;
        this.time = time;
        this.lastAttemptNanos = time.nanoTime();
    }

    void tick(ShardLog log, ShardDirective directive, long term) {
        long now = time.nanoTime();
        Optional<ShardLog.Settled> present = log.settled();
        if (present.isEmpty() || !present.equals(settled)) {
            settled = present;
            settledNanos = now;
        }
        boolean stable = now - settledNanos >= TimeUnit.MILLISECONDS.toNanos(SETTLE_MILLIS);
        if (((stable && pace.isFree(now)) || directive.urgent()) && now - lastAttemptNanos > pauseNanos) {
            directive.leaderWanted().ifPresent(target -> transfer(log, target, term, now));
        }
    }

    private void transfer(ShardLog log, NodeId target, long term, long now) {
        CompletableFuture<Void> transfer = log.transferLeadership(target);
        if (transfer.isCompletedExceptionally()) {
            // The target lags, or members are changing. Publishing was not paused, so the next tick may try again.
            return;
        }
        pace.began(now);
        if (term != lastAttemptTerm) {
            attempts.reset();
        }
        pauseNanos = attempts.next().toNanos();
        lastAttemptTerm = term;
        lastAttemptNanos = now;
        transfer.exceptionally(refused -> {
            LOG.debug("shard {}: leadership transfer failed: {}", shard, refused.getMessage());
            return null;
        });
    }
}
