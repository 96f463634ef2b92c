package dev.skein.replication.consumer;

import dev.skein.proto.admin.v1.FailingMessage;
import java.util.Comparator;
import java.util.List;

/**
 * A consumer group in one shard.
 *
 * @param lagMessages matching messages that are not acknowledged, including those in flight. In a large backlog,
 *     expired messages may be counted until the group reaches them
 * @param lagMillis the age of the oldest of them; 0 without lag
 * @param estimated a large backlog is still being counted, or is yet to be counted again after a removal
 * @param inFlight messages in leases
 * @param retrying messages that have failed and are not yet acknowledged or dead letters
 * @param rows the rows of replicated state besides the group's cursor
 * @param totals since the generation began, except for the failures
 * @param failing the first of the retrying messages, in {@link #FAILING_ORDER}
 */
public record GroupStatus(
        long generation,
        long lagMessages,
        long lagMillis,
        boolean estimated,
        long inFlight,
        long retrying,
        long rows,
        Totals totals,
        List<Worker> workers,
        List<FailingMessage> failing) {

    /** Failing messages in a status. Reached: the others are only counted. */
    public static final int FAILING_LISTED_MAX = 100;

    /** Most attempts first. */
    public static final Comparator<FailingMessage> FAILING_ORDER = Comparator.comparingInt(FailingMessage::getAttempts)
            .reversed()
            .thenComparing(FailingMessage::getChannel)
            .thenComparingLong(FailingMessage::getSerial);

    /**
     * Counters.
     *
     * @param failed deliveries that were rejected, expired or lost with their worker; not replicated, so it starts
     *     again with a new leader
     * @param lost messages that were reported as gaps
     */
    public record Totals(long acknowledged, long failed, long deadLetters, long lost) {}

    /** An attached worker and the number of messages that it holds. */
    public record Worker(String name, long inFlight) {}
}
