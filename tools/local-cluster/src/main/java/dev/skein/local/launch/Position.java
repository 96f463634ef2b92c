package dev.skein.local.launch;

import dev.skein.core.Checks;

/**
 * Where a new node goes, and its role.
 *
 * @param gateway whether it holds connections only
 */
public record Position(String region, String zone, boolean gateway) {

    public Position {
        ClusterPlan.checkRegion(region);
        Checks.check(zone.matches("[a-z]"), "zone", zone, "one lower-case letter");
    }

    public static Position storage(String region, String zone) {
        return new Position(region, zone, false);
    }

    public static Position gateway(String region) {
        return new Position(region, "a", true);
    }

    /** The n-th name, from 1: {@code us-a}, {@code us-a2} and so on, or {@code us-gw1}, {@code us-gw2}. */
    String name(int ordinal) {
        return gateway ? region + "-gw" + ordinal : region + "-" + zone + (ordinal == 1 ? "" : ordinal);
    }
}
