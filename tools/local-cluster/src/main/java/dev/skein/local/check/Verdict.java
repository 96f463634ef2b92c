package dev.skein.local.check;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What became of a promise.
 *
 * @param promise which
 * @param checked how many things were looked at
 * @param unit what those things are
 * @param violations how many broke the promise
 * @param examples the first few, for people
 */
public record Verdict(Promise promise, long checked, String unit, long violations, List<String> examples) {

    public Verdict {
        examples = List.copyOf(examples);
    }

    /** A promise that nothing was held against is not kept: the run has proved nothing. */
    public boolean isKept() {
        return violations == 0 && checked > 0;
    }

    /** One word for people. */
    public String word() {
        return isKept() ? "kept" : violations > 0 ? "BROKEN" : "NOT CHECKED";
    }

    /** For programs. */
    public Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("guarantee", promise.guarantee());
        json.put("rule", promise.rule());
        json.put("promise", promise.name());
        json.put("text", promise.text());
        json.put("checked", checked);
        json.put("unit", unit);
        json.put("violations", violations);
        json.put("result", word());
        json.put("examples", examples);
        return json;
    }
}
