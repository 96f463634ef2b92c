package dev.skein.server.config;

import java.util.Locale;
import java.util.Map;

/** The spellings of a key: any letter case, {@code snake_case}, {@code kebab-case}, and an alias for some. */
final class KeyNames {

    /** Key to alias. */
    private static final Map<String, String> ALIASES = Map.of(
            "differences", "delta",
            "trust", "ca",
            "zoneElectionSpread", "zoneElectionJitter",
            "regionElectionSpread", "regionElectionJitter",
            "diskStallEnd", "diskStallExit",
            "takesPerSecond", "acceptsPerSecond",
            "settled", "sessionAgeMin");

    private KeyNames() {}

    /** Whether a name in the file stands for the key. */
    static boolean matches(String written, String key) {
        String folded = fold(written);
        return folded.equals(fold(key)) || folded.equals(fold(ALIASES.getOrDefault(key, key)));
    }

    private static String fold(String name) {
        return name.strip().replace("_", "").replace("-", "").toLowerCase(Locale.ROOT);
    }
}
