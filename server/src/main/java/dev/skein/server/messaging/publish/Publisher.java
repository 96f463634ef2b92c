package dev.skein.server.messaging.publish;

import dev.skein.core.ByteBudget;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.PublishOutcome;
import dev.skein.server.access.Caller;
import dev.skein.server.access.PublishPermit;
import dev.skein.server.peer.locate.LeaderDirectory;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Turns;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** All publishes of one session: its limits, and a lane for each shard it publishes to. Owned by the session's loop. */
public final class Publisher {

    private static final long TICK_MILLIS = 50;
    /** The longest that a publish keeps its turn after its timeout or its session's end. Its leader may be gone. */
    private static final long ABANDONED_TURN_MILLIS = 1_000;

    private record Charge(PendingPublish pending, long share, Turns<PublishShares.Lane>.Turn turn) {}

    /** @param refusal null if it only waits behind others */
    private record Held(PendingPublish pending, @Nullable CompletableFuture<Optional<Error>> refusal) {
        boolean isDecided() {
            return refusal == null || refusal.isDone();
        }
    }

    private final Parts parts;
    private final Loop loop;

    // Keyed by existing shards; idle lanes go with the tick.
    private final Map<ShardId, PublishLane> lanes = new HashMap<>();
    /** The unanswered publishes of users, with their shares. */
    private final IdentityHashMap<CheckedPublish, Charge> charged = new IdentityHashMap<>(0);
    /** Those of them that are in no lane yet. */
    private final Set<PendingPublish> awaitingTurn = new LinkedHashSet<>(0);

    /** The publishes that wait for a {@link BlockCheck}, and those behind them in their shard, in order. */
    private final Map<ShardId, Queue<Held>> held = new HashMap<>(0);

    private final Sender sender = new Sender();

    private int inFlight;
    private long bytesInFlight;
    private boolean ticking;
    private boolean closed;

    public Publisher(Parts parts, Loop loop) {
        this.parts = parts;
        this.loop = loop;
    }

    /** Publishes a client's section, or replies with its denial. Otherwise the same as for the node's own. */
    public void publish(PublishPermit permit, int timeoutMs, Consumer<PublishOutcome> reply) {
        PublishCheck.Verdict verdict = permit.denial() == null
                ? parts.check.of(permit).check(permit.section(), timeoutMs)
                : new PublishCheck.Refused(permit.denial());
        if (verdict instanceof PublishCheck.Refused refused) {
            refuse(refused.error(), reply);
        } else if (verdict instanceof PublishCheck.Passed passed) {
            limit(
                    passed.publish(),
                    permit,
                    EarlierSpelling.orAsSent(
                            permit.section(),
                            passed.publish(),
                            reply,
                            (asSent, second) -> loop.execute(() -> {
                                if (!closed) {
                                    limit(asSent, permit, second);
                                }
                            })));
        }
    }

    private void limit(CheckedPublish checked, PublishPermit permit, Consumer<PublishOutcome> reply) {
        WriteLimits.Decision decision = parts.limits.admit(checked, permit.writer());
        CheckedPublish publish = decision.publish();
        Error refusal = decision.refusal();
        long share = permit.writer().share();
        if (publish == null) {
            refuse(Objects.requireNonNull(refusal), reply);
        } else if (refusal == null) {
            admit(publish, share, parts.moderation.begin(permit, publish.section(), reply));
        } else {
            admit(
                    publish,
                    share,
                    outcome -> reply.accept(isNoRetry(outcome) ? new PublishOutcome.Refused(refusal) : outcome));
        }
    }

    private static boolean isNoRetry(PublishOutcome outcome) {
        return outcome instanceof PublishOutcome.Refused refused
                && refused.error().getReason() == Reason.REASON_QUOTA_EXCEEDED;
    }

    /**
     * Publishes a section of the node itself.
     *
     * @param timeoutMs as it came on the wire
     * @param reply called exactly once on the loop, perhaps before this returns; never after {@link #close}
     */
    public void publish(SectionView section, int timeoutMs, Consumer<PublishOutcome> reply) {
        PublishCheck.Verdict verdict = parts.check.check(section, timeoutMs);
        if (verdict instanceof PublishCheck.Refused refused) {
            refuse(refused.error(), reply);
        } else if (verdict instanceof PublishCheck.Passed passed) {
            admit(passed.publish(), Caller.SERVICE_SHARE, reply);
        }
    }

    /** The leader of an accepted section's shard, if this node knows it. */
    public Optional<NodeId> leaderOf(SectionView section) {
        return parts.check.shardOf(section).flatMap(parts.leaders::leaderOf);
    }

    /** Unanswered publishes. */
    public int inFlight() {
        return inFlight;
    }

    /** Forgets everything unanswered. */
    public void close() {
        closed = true;
        parts.unanswered.giveBack(bytesInFlight);
        bytesInFlight = 0;
        lanes.values().forEach(PublishLane::abandon);
        lanes.clear();
        charged.values().forEach(charge -> release(charge, true));
        awaitingTurn.clear();
        held.clear();
        charged.clear();
        sender.leave();
    }

    private void admit(CheckedPublish publish, long share, Consumer<PublishOutcome> reply) {
        if (parts.relay.carries(publish)) {
            PublishOutcome outcome = parts.relay.send(publish, share);
            parts.metrics.done(publish, 0, outcome);
            reply.accept(outcome);
        } else if (inFlight >= Limits.PUBLISHES_IN_FLIGHT_MAX) {
            String expected = "at most " + Limits.PUBLISHES_IN_FLIGHT_MAX + " of a session";
            refuse(Errors.overloaded(Checks.text("unanswered publishes", inFlight + 1, expected)), reply);
        } else if (bytesInFlight + publish.bytes() > Limits.PUBLISH_BYTES_IN_FLIGHT_MAX) {
            String expected = "at most " + Limits.PUBLISH_BYTES_IN_FLIGHT_MAX + " of a session";
            refuse(
                    Errors.overloaded(Checks.text("unanswered bytes", bytesInFlight + publish.bytes(), expected)),
                    reply);
        } else if (!parts.unanswered.take(publish.bytes())) {
            String expected = "at most " + parts.unanswered.max() + " unanswered on the node";
            refuse(Errors.overloaded(Checks.text("publish bytes", publish.bytes(), expected)), reply);
        } else if (share == Caller.SERVICE_SHARE) {
            submit(accept(publish, reply));
        } else {
            submitForUser(publish, share, reply);
        }
    }

    private void submitForUser(CheckedPublish publish, long share, Consumer<PublishOutcome> reply) {
        Error refusal = parts.shares.take(share, publish);
        if (refusal != null) {
            parts.unanswered.giveBack(publish.bytes());
            refuse(refusal, reply);
            return;
        }
        var turn = parts.shares.turn(share, publish, loop);
        PendingPublish pending = accept(publish, outcome -> {
            boolean unknown = outcome instanceof PublishOutcome.Refused refused
                    && refused.error().getReason() == Reason.REASON_OUTCOME_UNKNOWN;
            release(Objects.requireNonNull(charged.remove(publish)), unknown);
            parts.limits.answered(publish, share, outcome);
            reply.accept(outcome);
        });
        charged.put(publish, new Charge(pending, share, turn));
        awaitingTurn.add(pending);
        startTicking();
        turn.begin(() -> {
            if (pending.isLate(parts.time.nanoTime())) {
                expire(pending);
            } else {
                awaitingTurn.remove(pending);
                submit(pending);
            }
        });
    }

    /** What may still be in the shard's queue keeps its turn. Otherwise short timeouts or sessions would fill that queue. */
    private void release(Charge charge, boolean mayBeQueued) {
        parts.shares.release(charge.share, charge.pending.publish);
        if (!mayBeQueued) {
            charge.turn.end();
        } else if (!charge.pending.afterAttempts(charge.turn::end)) {
            loop.schedule(ABANDONED_TURN_MILLIS, charge.turn::end);
        }
    }

    private void expire(PendingPublish waiting) {
        if (awaitingTurn.remove(waiting)) {
            waiting.answer(new PublishOutcome.Refused(PublishLane.lateError(waiting)));
        }
    }

    private PendingPublish accept(CheckedPublish publish, Consumer<PublishOutcome> reply) {
        inFlight++;
        bytesInFlight += publish.bytes();
        PublishTrace trace = new PublishTrace(parts.time::nanoTime);
        return new PendingPublish(publish, trace, outcome -> {
            inFlight--;
            bytesInFlight -= publish.bytes();
            parts.unanswered.giveBack(publish.bytes());
            parts.metrics.done(publish, trace, parts.time.nanoTime(), outcome);
            reply.accept(outcome);
        });
    }

    private void submit(PendingPublish pending) {
        ShardId shard = pending.publish.shard();
        CompletableFuture<Optional<Error>> refusal = parts.blocks.begin(pending.publish);
        if (refusal == null && !held.containsKey(shard)) {
            enterLane(pending);
            return;
        }
        held.computeIfAbsent(shard, _ -> new ArrayDeque<>()).add(new Held(pending, refusal));
        if (refusal != null) {
            var _ = refusal.thenRunAsync(() -> releaseHeld(shard), loop::execute);
        }
    }

    private void releaseHeld(ShardId shard) {
        for (Queue<Held> queue = held.get(shard);
                queue != null && queue.element().isDecided();
                queue = held.get(shard)) {
            Held first = queue.remove();
            if (queue.isEmpty()) {
                held.remove(shard);
            }
            Optional<Error> refusal = first.refusal == null ? Optional.empty() : first.refusal.join();
            if (refusal.isPresent()) {
                first.pending.answer(new PublishOutcome.Refused(refusal.get()));
            } else {
                enterLane(first.pending);
            }
        }
    }

    private void enterLane(PendingPublish pending) {
        lanes.computeIfAbsent(pending.publish.shard(), this::newLane).submit(pending);
        startTicking();
    }

    private PublishLane newLane(ShardId shard) {
        return new PublishLane(shard, sender, parts.proposals, parts.leaders, loop, parts.time, parts.random);
    }

    private void startTicking() {
        if (!ticking) {
            ticking = true;
            loop.schedule(TICK_MILLIS, this::tick);
        }
    }

    private void tick() {
        ticking = false;
        if (closed) {
            return;
        }
        List.copyOf(lanes.values()).forEach(PublishLane::tick);
        lanes.values().removeIf(PublishLane::isIdle);
        long now = parts.time.nanoTime();
        awaitingTurn.stream().filter(each -> each.isLate(now)).toList().forEach(this::expire);
        if (!lanes.isEmpty() || !awaitingTurn.isEmpty()) {
            startTicking();
        }
    }

    private void refuse(Error error, Consumer<PublishOutcome> reply) {
        parts.metrics.rejected(error.getReason());
        reply.accept(new PublishOutcome.Refused(error));
    }

    /**
     * What every publisher of a node shares.
     *
     * @param check refuses what can't be taken
     * @param proposals hands sections to leaders
     * @param leaders knows them
     * @param unanswered bytes that all sessions may have unanswered together
     * @param time the clock
     * @param random spreads retries
     * @param metrics counts
     * @param moderation records moderators' changes
     * @param limits what namespaces allow their users
     * @param shares what each user has unanswered
     * @param relay carries ephemeral messages past the log
     * @param blocks knows who may not add whom to a room
     */
    public record Parts(
            PublishCheck check,
            Proposals proposals,
            LeaderDirectory leaders,
            ByteBudget unanswered,
            TimeSource time,
            RandomGenerator random,
            PublishMetrics metrics,
            ModerationAudit moderation,
            WriteLimits limits,
            PublishShares shares,
            EphemeralRelay relay,
            BlockCheck blocks) {

        /** The same for a gateway and for dead letters, which may use reserved headers and producer ids. */
        public Parts ofGateway() {
            return new Parts(
                    check.ofGateway(),
                    proposals,
                    leaders,
                    unanswered,
                    time,
                    random,
                    metrics,
                    moderation,
                    limits,
                    shares,
                    relay,
                    blocks);
        }
    }
}
