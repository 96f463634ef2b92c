package dev.skein.benchmarks.audience;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of some viewers.
 *
 * @param settled those whose rooms are open, and who have nothing left to send
 * @param bytes the payloads of all frames that they have received
 * @param repeats messages that came twice, or out of order
 * @param jumps times that a viewer went to the newest page because it could not resume
 * @param delayP99Ms from a writer to a viewer, since they began to act; of several processes, the highest
 * @param states by room, the different digests of its transcript and counts of its viewers
 * @param lastProblem the latest error or reason for a disconnect; may be empty
 */
public record AudienceReport(
        long settled,
        long bytes,
        long repeats,
        long jumps,
        long disconnects,
        double delayP50Ms,
        double delayP99Ms,
        Map<String, Set<RoomState>> states,
        String lastProblem) {

    /** What one viewer has of a room. */
    public record RoomState(int digest, long viewers) {}

    AudienceReport plus(AudienceReport other) {
        Map<String, Set<RoomState>> both = new HashMap<>(states);
        other.states.forEach((room, more) -> both.merge(
                room,
                more,
                (one, two) -> Stream.concat(one.stream(), two.stream()).collect(Collectors.toSet())));
        return new AudienceReport(
                settled + other.settled,
                bytes + other.bytes,
                repeats + other.repeats,
                jumps + other.jumps,
                disconnects + other.disconnects,
                Math.max(delayP50Ms, other.delayP50Ms),
                Math.max(delayP99Ms, other.delayP99Ms),
                both,
                lastProblem.isEmpty() ? other.lastProblem : lastProblem);
    }
}
