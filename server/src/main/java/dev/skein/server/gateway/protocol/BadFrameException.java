package dev.skein.server.gateway.protocol;

import dev.skein.server.runtime.JsonText;
import tools.jackson.core.exc.StreamConstraintsException;

/** A frame that isn't one. */
public final class BadFrameException extends Exception {

    private static final long serialVersionUID = 1L;

    public BadFrameException(String message) {
        super(message);
    }

    public BadFrameException(Throwable cause) {
        super(JsonText.describe(cause), cause);
    }

    /** Whether the input exceeded a limit of the JSON parser, such as the nesting depth. */
    public boolean exceedsLimit() {
        return getCause() instanceof StreamConstraintsException;
    }
}
