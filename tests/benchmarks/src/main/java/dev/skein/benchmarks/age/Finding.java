package dev.skein.benchmarks.age;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Locale;
import java.util.Map;

/**
 * One row of the report.
 *
 * @param measured the result in words
 * @param values the result's numbers by name, units last
 */
record Finding(
        Part part, String measure, String measured, String required, Verdict verdict, Map<String, Number> values) {

    enum Verdict {
        MET,
        MISSED,
        /** Nothing was measured. */
        FAILED;

        static Verdict of(boolean met) {
            return met ? MET : MISSED;
        }

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A cost at one and at ten times the history. */
    record Growth(double small, double large, String unit) {}

    Finding {
        values = Map.copyOf(values);
    }

    static Finding growth(Part part, String measure, Growth cost, double factorMax) {
        double factor = cost.large() / cost.small();
        return new Finding(
                part,
                measure,
                text("%,.2f, then %,.2f %s: %.2f times", cost.small(), cost.large(), cost.unit(), factor),
                text("at most %.1f times", factorMax),
                Verdict.of(factor <= factorMax),
                Map.of("small" + cost.unit(), cost.small(), "large" + cost.unit(), cost.large(), "factor", factor));
    }

    static Finding failed(Part part, Exception cause) {
        String why = String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
        return new Finding(part, "not measured", why, "-", Verdict.FAILED, Map.of());
    }

    @FormatMethod
    static String text(String format, Object... arguments) {
        return String.format(Locale.ROOT, format, arguments);
    }

    static double mebibytes(long bytes) {
        return mebibytes((double) bytes);
    }

    static double mebibytes(double bytes) {
        return bytes / (1 << 20);
    }

    static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
