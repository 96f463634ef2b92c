package dev.skein.replication.balance.home;

import dev.skein.proto.replication.v1.NetworkState;
import dev.skein.proto.replication.v1.RegionRoundTrip;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** Round trips between regions, the same in both directions. Immutable. */
public final class RoundTrips {

    /** Two regions in ascending order. */
    record Pair(String first, String second) {

        static Pair of(String one, String other) {
            return one.compareTo(other) <= 0 ? new Pair(one, other) : new Pair(other, one);
        }
    }

    private final Map<Pair, Integer> millis;

    RoundTrips(Map<Pair, Integer> millis) {
        this.millis = Map.copyOf(millis);
    }

    /** The committed round trips. */
    public static RoundTrips of(NetworkState network) {
        Map<Pair, Integer> millis = new HashMap<>();
        network.getRoundTripsList()
                .forEach(trip -> millis.put(Pair.of(trip.getFirst(), trip.getSecond()), trip.getMillis()));
        return new RoundTrips(millis);
    }

    /** 0 within a region; empty if the pair has not been measured. */
    public OptionalInt millis(String one, String other) {
        if (one.equals(other)) {
            return OptionalInt.of(0);
        }
        Integer known = millis.get(Pair.of(one, other));
        return known == null ? OptionalInt.empty() : OptionalInt.of(known);
    }

    /** The longest measured round trip between any two of the regions; 0 if there is none. */
    public int longestMillis(Collection<String> regions) {
        int longest = 0;
        for (String one : regions) {
            for (String other : regions) {
                longest = Math.max(longest, millis(one, other).orElse(0));
            }
        }
        return longest;
    }

    /** For {@link NetworkState}, in its order. */
    public List<RegionRoundTrip> toProto() {
        return millis.entrySet().stream()
                .map(trip -> RegionRoundTrip.newBuilder()
                        .setFirst(trip.getKey().first())
                        .setSecond(trip.getKey().second())
                        .setMillis(trip.getValue())
                        .build())
                .sorted(Comparator.comparing(RegionRoundTrip::getFirst).thenComparing(RegionRoundTrip::getSecond))
                .toList();
    }
}
