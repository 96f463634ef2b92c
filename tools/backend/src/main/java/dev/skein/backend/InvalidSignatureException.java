package dev.skein.backend;

/** A request has no valid signature, or is too old. Respond with 401, and do not use its content. */
public final class InvalidSignatureException extends Exception {

    private static final long serialVersionUID = 1;

    InvalidSignatureException(Exception cause) {
        super("signature: " + cause.getMessage(), cause);
    }
}
