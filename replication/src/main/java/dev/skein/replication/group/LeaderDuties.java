package dev.skein.replication.group;

import dev.skein.core.Backoff;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.shard.ShardMachine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a shard's leader does besides taking publishes: its policy, its members, old messages, leases, and the way home. Owned by the host's thread. */
final class LeaderDuties {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderDuties.class);

    /** A proposal of the policy may be lost with a hand-over that failed; applying it twice is harmless. */
    private static final long POLICY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a hand-over is given before the next. A target that doesn't take over is asked less and less often: each try stops publishing for a while. */
    private final Backoff transfers = Backoff.withoutJitter(Duration.ofSeconds(2), Duration.ofSeconds(60));

    private final ShardId shard;
    private final ShardMachine machine;
    private final Proposer proposer;
    private final HostedPresence presence;
    private final TimeSource time;

    private long policyProposedInTerm;
    private long policyProposed;
    private long policyProposedNanos;
    private CleanupDuty cleanup;
    private long cleanupTerm;
    private long lastTransferNanos;
    private long lastTransferTerm;
    private long transferPauseNanos = transfers.next().toNanos();

    LeaderDuties(ShardId shard, ShardMachine machine, Proposer proposer, HostedPresence presence, TimeSource time) {
        this.shard = shard;
        this.machine = machine;
        this.proposer = proposer;
        this.presence = presence;
        this.time = time;
        this.cleanup = new CleanupDuty(shard, machine, proposer);
        this.lastTransferNanos = time.nanoTime();
    }

    /** One turn in the term in which this replica leads. */
    void tick(ShardLog log, ShardDirective directive, long term) {
        if (lacks(directive.policy())) {
            proposePolicy(directive.policy(), term);
            return;
        }
        if (log.stepTowards(directive.voters(), directive.learners())) {
            proposer.proposeNothing();
        }
        presence.tick(machine.policy());
        cleanUp(term);
        directive.leaderWanted().ifPresent(wanted -> moveLeader(log, wanted, term));
    }

    /** Whether the last turn left nothing to do for {@link Activity#REST_MILLIS}. */
    boolean isIdle(ShardLog log, ShardDirective directive) {
        return !lacks(directive.policy())
                && log.settled().isPresent()
                && directive.leaderWanted().isEmpty()
                && machine.holders().isEmpty()
                && cleanup.isIdle();
    }

    private boolean lacks(ShardPolicy policy) {
        return machine.policyVersion() < policy.getVersion()
                || (machine.policyVersion() == policy.getVersion()
                        && machine.featureLevel() < policy.getFeatureLevel());
    }

    private void proposePolicy(ShardPolicy policy, long term) {
        long now = time.nanoTime();
        boolean asked = policyProposedInTerm == term && policyProposed == policy.getVersion();
        if (!asked || now - policyProposedNanos > POLICY_PAUSE_NANOS) {
            policyProposedInTerm = term;
            policyProposed = policy.getVersion();
            policyProposedNanos = now;
            proposer.proposePolicy(policy, term);
        }
    }

    private void cleanUp(long term) {
        if (term != cleanupTerm) {
            cleanupTerm = term;
            cleanup = new CleanupDuty(shard, machine, proposer);
        }
        cleanup.tick();
    }

    private void moveLeader(ShardLog log, NodeId to, long term) {
        long now = time.nanoTime();
        if (now - lastTransferNanos <= transferPauseNanos) {
            return;
        }
        CompletableFuture<Void> transfer = log.transferLeadership(to);
        if (transfer.isCompletedExceptionally()) {
            // The target lags, or members are changing. Publishing was not paused, so the next tick may try again.
            return;
        }
        if (term != lastTransferTerm) {
            transfers.reset();
        }
        transferPauseNanos = transfers.next().toNanos();
        lastTransferTerm = term;
        lastTransferNanos = now;
        transfer.exceptionally(refused -> {
            LOG.debug("shard {}: leadership transfer failed: {}", shard, refused.getMessage());
            return null;
        });
    }
}
