package dev.skein.server.access.jwt;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.error.v1.Error;
import dev.skein.wire.Errors;
import java.util.Map;

/** A refusal with its cause. The message is one printable line without a secret. Has no stack trace, to stay cheap. */
public final class RefusedCredential extends Exception {

    private static final long serialVersionUID = 1;

    private final RefusalCause refusal;

    public RefusedCredential(RefusalCause refusal, String message) {
        super(Printable.escape(message), null, false, false);
        this.refusal = refusal;
    }

    public RefusedCredential(RefusalCause refusal, String name, Object value, String expected) {
        this(refusal, Checks.text(name, value, expected));
    }

    public RefusalCause refusal() {
        return refusal;
    }

    public String text() {
        return String.valueOf(getMessage());
    }

    public Error error() {
        return Errors.of(refusal.reason(), text(), Map.of("cause", refusal.label()));
    }
}
