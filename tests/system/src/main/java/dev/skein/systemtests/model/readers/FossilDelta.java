package dev.skein.systemtests.model.readers;

import static dev.skein.systemtests.model.nodes.Mismatch.expect;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Applies a delta in Fossil's format to ASCII text. The caller compares the result, so the checksum is not read. */
final class FossilDelta {

    private static final String DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz~";
    private static final Pattern COMMAND = Pattern.compile("([\\w~]+)(?:@([\\w~]+),|:)");

    private FossilDelta() {}

    static String apply(String base, String delta) {
        StringBuilder result = new StringBuilder();
        Matcher command = COMMAND.matcher(delta);
        int at = delta.indexOf('\n') + 1;
        while (command.region(at, delta.length()).lookingAt()) {
            int length = number(command.group(1));
            at = command.end();
            if (command.group(2) == null) {
                result.append(delta, at, at + length);
                at += length;
            } else {
                int from = number(command.group(2));
                expect(from + length <= base.length(), "delta", delta, "one for the previous message");
                result.append(base, from, from + length);
            }
        }
        return result.toString();
    }

    private static int number(String digits) {
        return digits.chars().reduce(0, (value, digit) -> value * DIGITS.length() + DIGITS.indexOf(digit));
    }
}
