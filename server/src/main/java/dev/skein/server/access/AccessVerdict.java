package dev.skein.server.access;

import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.token.Grant;

/** What a credential is good for. */
public sealed interface AccessVerdict {

    /** It is good. */
    record Granted(Grant grant) implements AccessVerdict {}

    /** It isn't; UNAUTHENTICATED, CREDENTIAL_EXPIRED or STARTING. */
    record Refused(Error error) implements AccessVerdict {}
}
