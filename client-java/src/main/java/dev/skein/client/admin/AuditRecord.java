package dev.skein.client.admin;

import java.time.Instant;

/**
 * One admin action in the audit log.
 *
 * @param id unique in the cluster
 * @param time when it began, by the clock of {@code node}
 * @param node the node that received the request
 * @param actor the holder of the credential; empty without access control
 * @param address the caller's network address; empty if unknown
 * @param action for example {@code namespace.delete}
 * @param target the channel, namespace, node or key; empty if there is none
 * @param details the arguments, for people
 * @param outcome how it ended
 * @param result the response or the error, for people
 */
public record AuditRecord(
        String id,
        Instant time,
        String node,
        String actor,
        String address,
        String action,
        String target,
        String details,
        Outcome outcome,
        String result) {

    /** How an action ended. */
    public enum Outcome {
        /** It is still running, its node stopped, or it may or may not have taken effect. */
        UNKNOWN,
        /** It took effect. */
        SUCCEEDED,
        /** It was refused or failed. */
        FAILED,
        /** The caller lacks the permission. */
        DENIED
    }
}
