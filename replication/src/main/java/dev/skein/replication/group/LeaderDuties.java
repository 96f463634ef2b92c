package dev.skein.replication.group;

import dev.skein.core.FeatureLevel;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.shard.ShardMachine;
import java.util.concurrent.TimeUnit;

/** What a shard's leader does besides taking publishes: its policy, its members, old messages, leases, and the way home. Owned by the host's thread. */
final class LeaderDuties {

    /** A proposal of the policy may be lost with a hand-over that failed; applying it twice is harmless. */
    private static final long POLICY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ShardId shard;
    private final ShardMachine machine;
    private final Proposer proposer;
    private final HostedPresence presence;
    private final TimeSource time;
    private final TransferDuty transfer;

    private long policyProposedInTerm;
    private long policyProposed;
    private long policyProposedNanos;
    private CleanupDuty cleanup;
    private long cleanupTerm;

    LeaderDuties(
            ShardId shard,
            ShardMachine machine,
            Proposer proposer,
            HostedPresence presence,
            TimeSource time,
            TransferPace pace) {
        this.shard = shard;
        this.machine = machine;
        this.proposer = proposer;
        this.presence = presence;
        this.time = time;
        this.cleanup = new CleanupDuty(shard, machine, proposer);
        this.transfer = new TransferDuty(shard, time, pace);
    }

    /** One turn in the term in which this replica leads. */
    void tick(ShardLog log, ShardDirective directive, long term) {
        if (directive.policy().getFeatureLevel() < FeatureLevel.SERVED) {
            // Replicas of an earlier release may follow, and what this release proposes would stop them.
            return;
        }
        if (lacks(directive.policy())) {
            proposePolicy(directive.policy(), term);
            return;
        }
        if (log.stepTowards(directive.voters(), directive.learners())) {
            proposer.proposeNothing();
        }
        presence.tick(machine.policy());
        cleanUp(term);
        transfer.tick(log, directive, term);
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
}
