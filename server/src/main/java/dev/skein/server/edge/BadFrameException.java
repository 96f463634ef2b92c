package dev.skein.server.edge;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import dev.skein.server.publish.JsonText;

/** A frame that isn't one. */
final class BadFrameException extends Exception {

    private static final long serialVersionUID = 1L;

    BadFrameException(String message) {
        super(message);
    }

    BadFrameException(Throwable cause) {
        super(JsonText.describe(cause), cause);
    }

    /** Whether the input exceeded a limit of the JSON parser, such as the nesting depth. */
    boolean exceedsLimit() {
        return getCause() instanceof StreamConstraintsException;
    }
}
