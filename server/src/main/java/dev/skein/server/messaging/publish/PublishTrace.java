package dev.skein.server.messaging.publish;

import static java.util.concurrent.TimeUnit.MICROSECONDS;

import dev.skein.core.NodeId;
import dev.skein.replication.LeaderStages;
import dev.skein.replication.PublishOutcome;
import dev.skein.server.runtime.metrics.PublishStage;
import dev.skein.wire.Errors;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import jdk.jfr.FlightRecorder;
import org.jspecify.annotations.Nullable;

/**
 * Divides the time of one publish into stages. The leader reports its part as durations, so no clocks are compared.
 * Owned by the session's loop.
 */
final class PublishTrace {

    final long receivedNanos;

    /** Loading the event's class is left to nodes that record. */
    private final @Nullable SlowPublishEvent event = FlightRecorder.isInitialized() ? new SlowPublishEvent() : null;

    private @Nullable NodeId leader;
    private int attempts;
    private long respondedNanos;

    PublishTrace(LongSupplier nanoTime) {
        this.receivedNanos = nanoTime.getAsLong();
        if (event != null) {
            event.begin();
        }
    }

    void sent(NodeId target) {
        leader = target;
        attempts++;
    }

    /** The outcome of an attempt reached this node. */
    void responded(NodeId from, long nanos) {
        leader = from;
        respondedNanos = nanos;
    }

    /** Passes on the nanoseconds of each stage up to the response, if they are known. They add up to the whole. */
    void forEachStage(PublishOutcome outcome, long nowNanos, ObjLongConsumer<PublishStage> stage) {
        if (outcome instanceof PublishOutcome.Accepted accepted
                && accepted.stages().isKnown()) {
            LeaderStages there = accepted.stages();
            long outside = respondedNanos - receivedNanos - MICROSECONDS.toNanos(there.totalMicros());
            stage.accept(PublishStage.FORWARDED, Math.max(0, outside));
            stage.accept(PublishStage.PROPOSED, MICROSECONDS.toNanos(there.proposed()));
            stage.accept(PublishStage.SYNCED, MICROSECONDS.toNanos(there.synced()));
            stage.accept(PublishStage.COMMITTED, MICROSECONDS.toNanos(there.committed()));
            stage.accept(PublishStage.APPLIED, MICROSECONDS.toNanos(there.applied()));
            stage.accept(PublishStage.ANSWERED, nowNanos - respondedNanos);
        }
    }

    /** Gives the publish to the Flight Recorder, if that is recording and its threshold is exceeded. */
    void recordIfSlow(CheckedPublish publish, PublishOutcome outcome, long nowNanos) {
        SlowPublishEvent slow = event;
        if (slow == null) {
            return;
        }
        slow.end();
        if (!slow.shouldCommit()) {
            return;
        }
        slow.shard = publish.shard().toString();
        slow.leader = leader == null ? "" : leader.value();
        slow.outcome = outcome instanceof PublishOutcome.Refused refused
                ? Errors.shortName(refused.error().getReason())
                : "accepted";
        slow.attempts = attempts;
        slow.messages = publish.section().messages();
        slow.bytes = publish.section().size();
        forEachStage(outcome, nowNanos, (stage, nanos) -> {
            switch (stage) {
                case FORWARDED -> slow.forwarded = nanos;
                case PROPOSED -> slow.proposed = nanos;
                case SYNCED -> slow.synced = nanos;
                case COMMITTED -> slow.committed = nanos;
                case APPLIED -> slow.applied = nanos;
                case ANSWERED -> slow.answered = nanos;
                case DELIVERED -> throw new IllegalArgumentException("stage: " + stage + " (expected: an earlier one)");
            }
        });
        slow.commit();
    }
}
