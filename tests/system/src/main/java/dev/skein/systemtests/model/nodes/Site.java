package dev.skein.systemtests.model.nodes;

import java.util.List;

/** A place for one node. The voters are in {@link #HOME}; the other region has a learner and a gateway-only node. */
public enum Site {
    EU_A("eu", "a"),
    EU_B("eu", "b"),
    EU_C("eu", "c"),
    US("us", "a"),
    GATEWAY("us", "a");

    public static final String HOME = "eu";
    public static final List<Site> VOTERS = List.of(EU_A, EU_B, EU_C);
    public static final List<Site> STORAGE = List.of(EU_A, EU_B, EU_C, US);

    final String region;
    final String zone;

    Site(String region, String zone) {
        this.region = region;
        this.zone = zone;
    }
}
