package dev.skein.cli.output;

/** Standard output cannot be written. */
public final class OutputException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final boolean closedPipe;

    private OutputException(String cause, boolean closedPipe) {
        super("cannot write to standard output: " + cause);
        this.closedPipe = closedPipe;
    }

    static OutputException because(String cause) {
        return new OutputException(cause, false);
    }

    public static OutputException closedPipe() {
        return new OutputException("the pipe is closed", true);
    }

    /** Whether the reader has left, as {@code head} does. That needs no message. */
    public boolean isClosedPipe() {
        return closedPipe;
    }
}
