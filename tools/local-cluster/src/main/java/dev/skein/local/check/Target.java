package dev.skein.local.check;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * A measurement of a topology change, and its upper limit.
 *
 * @param what names the change and the quantity, with its unit
 * @param limit infinite if the value is only reported
 */
public record Target(String what, double value, double limit) {

    public boolean isMet() {
        return value <= limit;
    }

    public boolean hasLimit() {
        return Double.isFinite(limit);
    }

    public Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("what", what);
        json.put("value", value);
        if (hasLimit()) {
            json.put("limit", limit);
        }
        json.put("met", isMet());
        return json;
    }

    @Override
    public String toString() {
        return what + ": " + number(value) + (hasLimit() ? " (expected: at most " + number(limit) + ")" : "");
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.1f", value).replaceFirst("\\.0$", "");
    }
}
