package dev.skein.replication.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ReplicaRole;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.shard.CommandOutcome;
import dev.skein.replication.shard.ImportEntries;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.channel.Threading;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.wire.Errors;
import dev.skein.wire.Restrictions;
import dev.skein.wire.SectionView;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** Admits publishes and commands, and hands them to the proposer. Thread-safe. */
final class ShardWrites {
    private final ShardId shard;
    private final ReplicaState state;
    private final ShardMachine machine;
    private final Proposer proposer;
    private final ClusterClock clock;

    ShardWrites(ReplicaState state, ShardMachine machine, Proposer proposer, ClusterClock clock) {
        this.shard = state.shard;
        this.state = state;
        this.machine = machine;
        this.proposer = proposer;
        this.clock = clock;
    }

    void publish(SectionView section, Consumer<PublishOutcome> whenDone) {
        if (LeaderDefects.ACTIVE.isPresent() && proposer.isOpen()) {
            LeaderDefects.ACTIVE
                    .get()
                    .propose(machine, section, whenDone)
                    .ifPresent(told -> proposer.publish(section, told, state::turnAway));
            return;
        }
        Optional<Error> refused = state.refusal
                .filter(why -> !passesFullDisk(section, why))
                .or(this::clockInDoubt)
                .or(() -> awaitsLevel(section))
                .or(() -> exceedsQuota(section));
        if (refused.isPresent() && proposer.isOpen()) {
            whenDone.accept(new PublishOutcome.Refused(refused.get()));
        } else {

            if (refused.isEmpty() && !proposer.isOpen() && isCandidate()) {
                proposer.awaitElection(state::turnAway);
            }
            proposer.publish(section, whenDone, state::turnAway);
        }
    }

    /** Apply ignores these fields until the shard has its level, which may be a moment after the cluster. */
    private Optional<Error> awaitsLevel(SectionView section) {
        return machine.policy().getChanges()
                        && machine.featureLevel() < FeatureLevel.SAFE_DEFAULTS
                        && Threading.isIn(section)
                ? Optional.of(Refusals.changesPending())
                : Optional.empty();
    }

    /** What removes data always passes. */
    private Optional<Error> exceedsQuota(SectionView section) {
        return exceedsQuota(() -> isRestriction(section))
                .filter(_ -> !section.ephemeral()
                        && !(section.messages() == 1 && Restrictions.removesData(section.message(0))));
    }

    /** A restriction can be repeated without end, so it passes only up to twice the quota. */
    private Optional<Error> exceedsQuota(BooleanSupplier isRestriction) {
        long max = machine.policy().getStoredBytesMax();
        long stored = machine.storedBytes();
        if (max == 0 || stored < max || (stored / 2 < max && isRestriction.getAsBoolean())) {
            return Optional.empty();
        }
        String text = Checks.text(
                "stored bytes of shard " + shard, stored, "less than " + max + ", its part of quota.storedBytes");
        return Optional.of(Errors.of(Reason.REASON_STORAGE_QUOTA_EXCEEDED, text, Map.of("quota", "storedBytes")));
    }

    private static boolean isRestriction(SectionView section) {
        return section.messages() == 1 && Restrictions.includes(section.message(0));
    }

    /** Below the level, a follower on a full disk may refuse the entry, and with it every later deletion. */
    private boolean passesFullDisk(SectionView section, Error refusal) {
        return refusal.getReason() == Reason.REASON_DISK_FULL
                && machine.featureLevel() >= FeatureLevel.SAFE_DEFAULTS
                && isRestriction(section);
    }

    // A leader that refuses publishes for lack of space still deletes, which frees some.
    CompletableFuture<RemovalResult> remove(Removal removal, Optional<ByteString> notice) {
        // Apply stops at a field that it does not know, so a caller's unknown fields must not reach the log.
        ShardEntry.Builder entry = ShardEntry.newBuilder()
                .setRemoval(removal.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance()));
        notice.ifPresent(body -> entry.addSectionsBuilder()
                .addChannelsBuilder()
                .setChannel(removal.getChannel())
                .addMessages(body));
        Optional<Error> refused = notice.isPresent()
                ? state.refusal.or(this::clockInDoubt).or(() -> exceedsQuota(() -> true))
                : clockInDoubt();
        return command(entry, refused, outcome -> ((CommandOutcome.Removed) outcome).result());
    }

    CompletableFuture<Long> importBatch(ImportBatch batch) {
        Optional<Error> invalid = ImportEntries.refusal(batch, clock.wallMillis());
        if (invalid.isPresent()) {
            return CompletableFuture.failedFuture(new ReplicationException(invalid.get()));
        }
        return command(
                ImportEntries.entry(batch),
                state.refusal.or(this::clockInDoubt),
                outcome -> ((CommandOutcome.Imported) outcome).through());
    }

    CompletableFuture<Void> changeLetters(LetterCommand command) {
        ShardEntry.Builder entry = ShardEntry.newBuilder()
                .setLetters(command.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance()));
        return command(entry, clockInDoubt(), Function.identity()).thenAccept(applied -> {});
    }

    private boolean isCandidate() {
        ShardLog attached = state.log;
        return attached != null
                && !state.stopped()
                && machine.isServed()
                && attached.status().role() == ReplicaRole.CANDIDATE;
    }

    private <T> CompletableFuture<T> command(
            ShardEntry.Builder entry, Optional<Error> refused, Function<CommandOutcome, T> result) {
        if (refused.isPresent()) {
            return CompletableFuture.failedFuture(
                    new ReplicationException(proposer.isOpen() ? refused.get() : state.turnAway()));
        }
        CompletableFuture<T> done = new CompletableFuture<>();
        Consumer<CommandOutcome> whenDone = outcome -> {
            if (outcome instanceof CommandOutcome.Refused failure) {
                done.completeExceptionally(new ReplicationException(failure.error()));
            } else {
                done.complete(result.apply(outcome));
            }
        };
        proposer.command(entry.build().toByteString(), entry.hasRestore(), whenDone, state::turnAway);
        return done;
    }

    private Optional<Error> clockInDoubt() {
        if (!clock.awaitsConfirmation()) {
            return Optional.empty();
        }
        String text = "shard " + shard + ": the leader's clock has stepped and is being checked with the other nodes";
        return Optional.of(Errors.of(Reason.REASON_NO_LEADER, text).toBuilder()
                .setRetryAfterMs(100)
                .build());
    }
}
