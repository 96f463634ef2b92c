package dev.skein.client.groups;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A group with its lag and workers, as the leaders of its shards report them.
 *
 * @param group the definition
 * @param lag the total of the shards that responded
 * @param shards every shard that can hold a matching channel
 * @param workers connected workers, at most 1,000
 * @param workerCount all connected workers
 * @param shardsUnavailable shards whose leader did not respond
 * @param failing at most 100 of the retrying messages, those with the most attempts first
 * @param lost messages that retention removed before they were acknowledged, since the creation or the last reset
 */
public record GroupStatus(
        Group group,
        Lag lag,
        List<Shard> shards,
        List<Member> workers,
        int workerCount,
        int shardsUnavailable,
        List<Failing> failing,
        long lost) {
    public GroupStatus {
        shards = List.copyOf(shards);
        workers = List.copyOf(workers);
        failing = List.copyOf(failing);
    }

    /**
     * How far a group is behind.
     *
     * @param messages matching messages that are not acknowledged, including those in flight
     * @param age of the oldest of them; zero if there is none
     * @param inFlight messages that workers hold
     * @param retrying messages that wait for another attempt
     * @param deadLetters messages sent to the dead-letter channel since the creation or the last reset
     * @param estimated {@code messages} is not exact, because a leader is still counting or did not respond
     */
    public record Lag(long messages, Duration age, long inFlight, long retrying, long deadLetters, boolean estimated) {}

    /**
     * The group in one shard.
     *
     * @param shard its number
     * @param leader the node that responded
     * @param lag the shard's part of the lag
     * @param problem why there is no response
     */
    public record Shard(int shard, String leader, Lag lag, Optional<String> problem) {}

    /**
     * A connected worker.
     *
     * @param name as it has named itself
     * @param node the node that serves it
     * @param inFlight messages that it holds
     */
    public record Member(String name, String node, long inFlight) {}

    /**
     * A message whose delivery has failed, and that is neither acknowledged nor a dead letter yet.
     *
     * @param channel with its namespace
     * @param serial its position in the channel
     * @param attempts deliveries that have failed
     * @param reason why the last one failed; may be empty
     * @param nextAttempt when its next delivery is due; empty if it is becoming a dead letter
     * @param problem why its dead letter cannot be published
     */
    public record Failing(
            String channel,
            long serial,
            int attempts,
            String reason,
            Optional<Instant> nextAttempt,
            Optional<String> problem) {}
}
