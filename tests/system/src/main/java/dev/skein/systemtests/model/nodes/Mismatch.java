package dev.skein.systemtests.model.nodes;

/** A node has returned something that the model does not allow. Unlike a refusal, it is never retried. */
public final class Mismatch extends RuntimeException {

    public Mismatch(String text) {
        super(text.replaceAll("\\.{4,}", ""));
    }

    public static void expect(boolean holds, String name, Object value, Object expected) {
        if (!holds) {
            throw new Mismatch(name + ": " + value + " (expected: " + expected + ")");
        }
    }

    public static void expectEqual(String name, Object value, Object expected) {
        expect(value.equals(expected), name, value, expected);
    }
}
