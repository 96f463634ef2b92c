package dev.skein.server.access.jwt;

import dev.skein.proto.error.v1.Reason;
import java.util.Locale;

/** Why a credential was refused. The lower-case name is the {@code cause} label of the metric and of the log line. */
public enum RefusalCause {
    MISSING,
    MALFORMED,
    TOO_LARGE,
    /** The node accepts no such credential, or not on this port. */
    NOT_ACCEPTED,
    UNKNOWN_API_KEY,
    UNKNOWN_KEY,
    ALGORITHM,
    SIGNATURE,
    ISSUER,
    AUDIENCE,
    CLAIMS,
    LIFETIME,
    /** A subscription token was used to connect, or the reverse. */
    TOKEN_TYPE,
    /** A valid token for another user, channel or client. */
    MISMATCH,
    REVOKED,
    EXPIRED(Reason.REASON_CREDENTIAL_EXPIRED),
    NOT_YET_VALID(Reason.REASON_CREDENTIAL_EXPIRED),
    /** The key may be in a JWK set that has not been fetched yet. */
    KEYS_PENDING(Reason.REASON_STARTING),
    STARTING(Reason.REASON_STARTING);

    private final Reason reason;

    RefusalCause() {
        this(Reason.REASON_UNAUTHENTICATED);
    }

    RefusalCause(Reason reason) {
        this.reason = reason;
    }

    /** The reason code that the client receives. */
    public Reason reason() {
        return reason;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
