package dev.skein.replication;

import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import java.util.Optional;

/**
 * The node met a command or a format of a later release. The data is intact, so the node stops without quarantining,
 * repairing, applying or skipping anything. Starting a release that understands the format resumes where it stopped.
 */
public final class UnsupportedFormatException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** @param text what was found and where, as {@code name: value (expected: ...)} */
    public UnsupportedFormatException(String text) {
        super(text);
    }

    /**
     * Throws if a feature level is higher than this build supports.
     *
     * @param source what carries the level, for example {@code "the control state"}
     * @param level an unsigned value
     */
    public static void checkLevel(String source, int level) {
        if (Integer.compareUnsigned(level, FeatureLevel.SUPPORTED) > 0) {
            throw new UnsupportedFormatException(Checks.text(
                    "feature level of " + source,
                    Integer.toUnsignedString(level),
                    "at most " + FeatureLevel.SUPPORTED));
        }
    }

    /** The exception of this type that is the failure or one of its causes. */
    public static Optional<UnsupportedFormatException> in(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnsupportedFormatException unsupported) {
                return Optional.of(unsupported);
            }
        }
        return Optional.empty();
    }

    /** One line for the operator: the finding and the way out. */
    public String advice() {
        return getMessage() + "; a later release wrote this, and nothing is corrupt: upgrade this node";
    }
}
