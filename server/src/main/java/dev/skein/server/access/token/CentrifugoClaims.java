package dev.skein.server.access.token;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Rewrites claims so that they mean to Skein what they mean to Centrifugo. */
final class CentrifugoClaims {

    private CentrifugoClaims() {}

    /** Null values and empty names count as absent, and {@code subs} replaces {@code channels}. */
    static Map<String, Object> normalize(Map<String, Object> claims, String userClaim) {
        Map<String, Object> normal = new LinkedHashMap<>(claims);
        normal.values().removeIf(value -> value == null);
        List.of(userClaim, "channel", "client", "jti").forEach(name -> normal.remove(name, ""));
        if (normal.get("subs") instanceof Map<?, ?> subs && !subs.isEmpty()) {
            Map<Object, Object> options = new LinkedHashMap<>();
            subs.forEach((channel, value) -> options.put(channel, value == null ? Map.of() : value));
            normal.put("subs", options);
            normal.remove("channels");
        }
        return normal;
    }
}
