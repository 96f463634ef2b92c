package dev.skein.systemtests.model.reference;

import java.util.regex.Pattern;

/**
 * A published message. Copies in dead letters and in restored namespaces have the same number.
 *
 * @param number unique in a trial
 * @param key empty for none
 * @param hour the model's time at the publish
 * @param expiryHour the first hour in which its time to live has passed
 * @param poison whether consumers reject it
 */
public record Item(int number, String key, int hour, int expiryHour, boolean poison) {

    public static final int NEVER = Integer.MAX_VALUE;

    /** So large that a limit in bytes selects the same messages whatever their encoding adds. */
    public static final int PAYLOAD_BYTES = 2_000;

    /** Finds the number in a payload, a header or a file. */
    public static final Pattern MARK = Pattern.compile("MARK-(\\d+)-");

    /** A dead letter that may not hold the payload. */
    Item withoutPayload() {
        return new Item(0, key, hour, expiryHour, poison);
    }

    public boolean hasPayload() {
        return number != 0;
    }

    public String mark() {
        return "MARK-" + number + "-";
    }

    /** A JSON string. Payloads are similar, so that delta compression applies. */
    public String payload() {
        if (!hasPayload()) {
            return "{}";
        }
        String text = mark() + (poison ? "poison" : "");
        return '"' + text + ".".repeat(PAYLOAD_BYTES - text.length()) + '"';
    }
}
