package dev.skein.core;

/**
 * Feature levels: which commands and formats a node understands. A cluster uses a level only after every node has
 * reported support for it and the control group has committed it. A level never decreases.
 */
public final class FeatureLevel {

    /** The first release. It reports no level, so an unset level (0) means this one. */
    public static final int INITIAL = 1;

    /** Snapshots without the message index, log compaction, retention driven by the leader, bounded tables. */
    public static final int BOUNDED_STATE = 2;

    /** The namespace option {@code payload}. Every node must enforce it, because each checks its own publishers. */
    public static final int PAYLOAD_FORMAT = 3;

    /** Deletion and erasure, retention by key, restore, forced recovery and the audit log. */
    public static final int DELETION = 4;

    /** Topology as cluster state, the balancer, data residency, automatic home regions and gateway-only nodes. */
    public static final int ELASTIC = 5;

    /** Consumer groups, webhooks and pattern subscriptions. */
    public static final int CONSUMER_GROUPS = 6;

    /** Limits that count readable messages, linked dead letters, group updates, expiring revocations and postings. */
    public static final int COMBINED = 7;

    /** Producers that belong to their users, and an author on every message of a user. */
    public static final int IDENTITY = 8;

    /** Shared pages, and the rules that keep one user's changes from harming others. */
    public static final int CROWDS = IDENTITY;

    /** Access rules that belong to the cluster, and bounded state in every namespace with changes. */
    public static final int SAFE_DEFAULTS = 9;

    /** The lowest level at which a node serves clients. Below it, a node only replays and helps to raise the level. */
    public static final int SERVED = IDENTITY;

    /** The highest level that this build supports. */
    public static final int SUPPORTED = SAFE_DEFAULTS;

    private FeatureLevel() {}

    /** The level that a stored or transmitted value stands for. */
    public static int of(int value) {
        return Math.max(INITIAL, value);
    }
}
