package dev.skein.client.admin;

import java.time.Instant;
import java.util.Optional;

/** Which records of the audit log to read. Empty filters match every record. Start with {@link #newest()}. */
public record AuditQuery(
        Optional<Instant> since,
        Optional<Instant> until,
        String actor,
        String action,
        String target,
        int limit,
        String pageToken) {

    /** The most records of one page. */
    public static final int LIMIT_MAX = 500;

    public AuditQuery {
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new IllegalArgumentException("limit: " + limit + " (expected: 1 to " + LIMIT_MAX + ")");
        }
    }

    /** The newest 100 records. */
    public static AuditQuery newest() {
        return new AuditQuery(Optional.empty(), Optional.empty(), "", "", "", 100, "");
    }

    /** Only actions that began at or after this time. */
    public AuditQuery withSince(Instant value) {
        return new AuditQuery(Optional.of(value), until, actor, action, target, limit, pageToken);
    }

    /** Only actions that began before this time. */
    public AuditQuery withUntil(Instant value) {
        return new AuditQuery(since, Optional.of(value), actor, action, target, limit, pageToken);
    }

    /** Only actions of this holder of a credential. */
    public AuditQuery withActor(String value) {
        return new AuditQuery(since, until, value, action, target, limit, pageToken);
    }

    /** Only this action, such as {@code key.create}, or this group of actions, such as {@code key}. */
    public AuditQuery withAction(String value) {
        return new AuditQuery(since, until, actor, value, target, limit, pageToken);
    }

    /** Only actions on this target. A namespace includes its channels. */
    public AuditQuery withTarget(String value) {
        return new AuditQuery(since, until, actor, action, value, limit, pageToken);
    }

    /** At most this many records in a page. */
    public AuditQuery withLimit(int value) {
        return new AuditQuery(since, until, actor, action, target, value, pageToken);
    }

    /** Continues after an earlier page; {@link AuditPage#next} sets it. */
    public AuditQuery withPageToken(String value) {
        return new AuditQuery(since, until, actor, action, target, limit, value);
    }
}
